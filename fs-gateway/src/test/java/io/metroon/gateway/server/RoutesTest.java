package io.metroon.gateway.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.gateway.auth.Access;
import io.metroon.gateway.facade.Facade;
import io.metroon.gateway.facade.Resource;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RoutesTest {
    private static final List<Resource> RESOURCES = List.of(
            Resource.at(Access.PUBLIC, "/"),
            Resource.at(Access.PUBLIC, "/users"),
            Resource.under(Access.PUBLIC, "/users"),
            Resource.at(Access.PUBLIC, "/fs/earlier"),
            Resource.under(Access.PUBLIC, "/fs"),
            Resource.at(Access.PUBLIC, "/fs/later"));

    @ParameterizedTest
    @CsvSource({
        "/, 0",
        "/users, 1",
        "/users/, 1",
        "/users//, 2",
        "/users/a, 2",
        "/fs/earlier, 3",
        "/fs/earlier/a, 4",
        "/fs, 4",
        "/fs/later, 4",
        "/fs/../users, 4",
        "/fsx, -1",
        "/%66s, -1",
        "//, -1"
    })
    void theFirstResourceWithTheRawPath_answers(String path, int expected) {
        Facade facade = () -> RESOURCES;

        Routes.Route found = new Routes(List.of(facade)).find(path);

        assertThat(found == null ? -1 : RESOURCES.indexOf(found.resource())).isEqualTo(expected);
    }
}
