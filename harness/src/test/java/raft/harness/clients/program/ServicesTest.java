package raft.harness.clients.program;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

class ServicesTest {

    private final Services services = new Services();
    private final SplittableRandom random = new SplittableRandom(1);

    private JsonNode ask(String node, String service, String body) {
        var request =
                Message.of(
                        node, service, (ObjectNode) Message.JSON.readTree(body.replace('\'', '"')));
        return services.answer(node, request, random.nextLong()).body();
    }

    /** Lets n1 write growing numbers, and returns what n2 reads after each write. */
    private List<Integer> readsOfAnotherNode(String service) {
        List<Integer> reads = new ArrayList<>();
        for (int i = 1; i <= 200; i++) {
            ask("n1", service, "{'type':'write','key':1,'value':" + i + "}");
            reads.add(ask("n2", service, "{'type':'read','key':1}").path("value").asInt(0));
        }
        return reads;
    }

    @Test
    void eachStoreIsAsFreshAsItPromises() {
        List<Integer> latest = IntStream.rangeClosed(1, 200).boxed().toList();

        assertThat(readsOfAnotherNode("lin-kv")).isEqualTo(latest);
        assertThat(readsOfAnotherNode("seq-kv")).isSorted().isNotEqualTo(latest);
        List<Integer> eventual = readsOfAnotherNode("lww-kv");
        assertThat(eventual).isNotEqualTo(eventual.stream().sorted().toList());
    }

    @Test
    void casComparesWholeValuesAndMayCreateTheKey() {
        String cas =
                "{'type':'cas','key':'a','from':%s,'to':{'b':[1]},'create_if_not_exists':%s,'msg_id':7}";

        assertThat(ask("n1", "lin-kv", cas.formatted("[]", false)).path("code").asInt())
                .isEqualTo(20);
        assertThat(ask("n1", "lin-kv", cas.formatted("[]", true)))
                .hasToString("{\"type\":\"cas_ok\",\"in_reply_to\":7}");
        assertThat(ask("n1", "lin-kv", cas.formatted("[]", true)).path("code").asInt())
                .isEqualTo(22);
        assertThat(ask("n1", "lin-kv", cas.formatted("{'b':[1]}", false)).path("type").asString())
                .isEqualTo("cas_ok");
    }

    @Test
    void timestampsGrowAndOtherRequestsAreRefused() {
        assertThat(ask("n1", "lin-tso", "{'type':'ts'}").path("ts").asInt()).isZero();
        assertThat(ask("n2", "lin-tso", "{'type':'ts'}").path("ts").asInt()).isOne();
        assertThat(ask("n1", "lin-kv", "{'type':'ts'}").path("code").asInt()).isEqualTo(10);
    }
}
