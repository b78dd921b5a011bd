import io.metroon.client.BlockingMetroonClient;
import io.metroon.client.MetroonClient;
import io.metroon.client.RefusedException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Random;

/** A program of the user ada. Arguments: a URL, the authority, her password and her token. */
public class Round {
    public static void main(String[] arguments) {
        byte[] large = new byte[5 << 20];
        new Random().nextBytes(large);
        try (MetroonClient client = builder(arguments).user("ada", arguments[2]).build()) {
            BlockingMetroonClient fs = client.blocking();
            fs.putContent("/ada/large", large);
            fs.rename("/ada/large", "/ada/renamed");
            System.out.println("owner: " + fs.stat("/ada/renamed").owner());
        }
        try (MetroonClient client = builder(arguments).token(arguments[3]).build()) {
            System.out.println("equal: " + Arrays.equals(large, client.blocking().getContent("/ada/renamed")));
            client.blocking().createFile("/outside");
        } catch (RefusedException refused) {
            System.out.println("outside: " + refused.code());
        }
        try (MetroonClient client = builder(arguments).build()) {
            client.blocking().stat("/");
        } catch (RefusedException refused) {
            System.out.println("stranger: " + refused.code());
        }
    }

    private static MetroonClient.Builder builder(String[] arguments) {
        return MetroonClient.builder()
                .endpoints(arguments[0])
                .trust(Path.of(arguments[1]))
                .timeout(Duration.ofMinutes(2))
                .attemptTimeout(Duration.ofMinutes(1));
    }
}
