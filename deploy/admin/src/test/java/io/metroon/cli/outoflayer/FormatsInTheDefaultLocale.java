package io.metroon.cli.outoflayer;

final class FormatsInTheDefaultLocale {
    private FormatsInTheDefaultLocale() {}

    /** Error Prone's DefaultLocale sees constant formats only. */
    static String port(String format, int port) {
        return format.formatted(port);
    }
}
