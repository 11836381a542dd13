package raft.harness.subject;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;
import java.util.Map;

final class TemplateTest {
    private static String filled(String text, String port) {
        return new Template(
                        new Template.Cluster(
                                List.of("n1", "n2", "n3"),
                                List.of("h1", "h2", "h3"),
                                port,
                                "/d",
                                Map.of()),
                        "--run")
                .filled(text, 1);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "{index} {number} {name} {port} {host} {data} {count} | 1 2 n2 20001 h2 /d 3",
                "{15000+1000*index} {port-1} | 16000 20000",
                "{all} | 127.0.0.1:20000,127.0.0.1:20001,127.0.0.1:20002",
                "{peers:{name}={host}:{port+1}} | n1=h1:20001,n3=h3:20003",
                "{all;:{number},:{3030+index}} | 1,:3030;2,:3031;3,:3032",
                "x {peers :-p {index}} | x -p 0 -p 2",
                "${HOME} {\"id\": {index}} {a,b} {} a{2} | ${HOME} {\"id\": 1} {a,b} {} a{2}"
            })
    void placeholdersAreFilledIn(String text, String expected) {
        assertThat(filled(text, "2000{index}")).isEqualTo(expected);
    }

    private static void assertRefused(String text, String port, String sentence) {
        assertThatThrownBy(() -> filled(text, port))
                .isInstanceOf(PlaceholderException.class)
                .message()
                .contains(sentence)
                .hasSizeLessThan(250);
    }

    private static String lists(int depth, String item) {
        return "{all:".repeat(depth) + item + "}".repeat(depth);
    }

    @Test
    void listsMayBeFourDeep() {
        assertThat(filled(lists(4, "x"), "1")).isEqualTo("x,".repeat(80) + "x");
        for (int depth : new int[] {5, 20, 5000}) {
            assertRefused(lists(depth, "x"), "1", "more than 4 lists");
        }
        assertRefused(lists(4, "{peers}"), "1", "more than 4 lists");
    }

    @Test
    void lengthIsLimitedBeforeAndAfterFillingIn() {
        assertRefused("{".repeat(300_000), "1", "--run has more than 100,000 characters");
        assertRefused(lists(4, "x".repeat(2000)), "1", "gives a node more than 100,000");
        assertRefused("{all}".repeat(10_000), "1", "gives a node more than 100,000");
        assertRefused("{port}", "1".repeat(90_000), "--port gives '1111");
    }

    @Test
    void valuesOfARepeatedOptionShareTheLimit() {
        Template variables =
                new Template(
                        new Template.Cluster(
                                List.of("n1", "n2"), List.of("h1", "h2"), "1", "/d", Map.of()),
                        "--env");
        String value = "x".repeat(60_000);

        assertThat(variables.filled(value, 0)).isEqualTo(variables.filled(value, 1));
        assertThatThrownBy(() -> variables.filled(value, 0))
                .hasMessageStartingWith("--env gives a node more than");
    }

    @Test
    void otherBracesMayBeOfAnyDepth() {
        for (String text :
                List.of(
                        "{".repeat(100_000),
                        "{".repeat(50_000) + "}".repeat(50_000),
                        "{all{".repeat(14_000) + "}}".repeat(14_000),
                        "{" + "1+".repeat(40_000) + "}")) {
            assertThat(filled(text, "1")).isEqualTo(text);
        }
    }

    @Test
    void sumsAreShortAndDoNotOverflow() {
        assertRefused("{" + "1+".repeat(20_000) + "1}", "1", "more than 100 characters");
        assertRefused("{999999999*999999999*999999999}", "1", "64 bits");
        assertRefused("{9223372036854775807+index}", "1", "64 bits");
        assertRefused("{99999999999999999999+index}", "1", "64 bits");
        assertRefused("{port}", "{65536*65536*65536*65536+7000}", "--port has the placeholder");
    }

    @Test
    void mistakesAreNamed() {
        assertThatThrownBy(() -> filled("{idx}", "1"))
                .hasMessageContaining("unknown placeholder {idx}");
        assertThatThrownBy(() -> filled("{port}", "7000{index}"))
                .hasMessageContaining("--port gives '70001' for n2");
        assertThatThrownBy(() -> filled("{port}", "{port}"))
                .hasMessageContaining("--port gives '{port}'");
    }
}
