package raft.harness.workload;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import raft.checker.history.Value;

import java.util.ArrayList;
import java.util.List;

final class LargeValueTest {
    @Test
    void aStoreGetsTheWholeValueAndTheHistoryItsName() {
        String whole = LargeValue.expanded("17_64kB");
        assertThat(whole)
                .hasSize(64_000)
                .matches("17_64kB_[a-z]+")
                .isNotEqualTo(LargeValue.expanded("18_64kB").replace("18", "17"));
        assertThat(LargeValue.shortened(whole + "\n")).isEqualTo("17_64kB");
        assertThat(LargeValue.shortened(LargeValue.expanded("other"))).isEqualTo("other");
    }

    @Test
    void aValueThatIsCutOrChangedIsNoLongerThatValue() {
        String whole = LargeValue.expanded("17_64kB");
        for (String wrong :
                List.of(whole.substring(0, 4_096), whole.substring(0, 63_999) + "!", "17_64kB")) {
            assertThat(LargeValue.shortened(wrong)).contains("damaged").hasSizeLessThan(80);
        }
    }

    @Test
    void registersHaveLargeValuesAndDeletesOnlyOnRequest() {
        assertThat(written("register")).allMatch(Value.Int.class::isInstance);
        assertThat(written("register:kb=2,deletes=30"))
                .anyMatch(LargeValue::isName)
                .contains(Value.NIL);
        assertThat(Workloads.parse("register:deletes=30,burst=100").needs())
                .contains(Workload.DELETE);
    }

    private static List<Value> written(String spec) {
        Workload workload = Workloads.parse(spec).make(1, 2, 100);
        List<Value> values = new ArrayList<>();
        for (long second = 1; second < 200; second++) {
            if (workload.next(second * 1_000_000_000, List.of(0L))
                            instanceof Workload.Next.Do(_, Operation asked)
                    && asked.f().equals("write")) {
                values.add(asked.value());
            }
        }
        return values;
    }
}
