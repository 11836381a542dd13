package raft.shell.test;

import org.jspecify.annotations.Nullable;

import raft.harness.plan.RequestedSettings;
import raft.harness.plan.Scenario;
import raft.harness.subject.Subject;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * All that a command line of {@code test} asks for. Each of its tests starts from this.
 *
 * @param program null unless the subject is a program of {@code --bin}
 * @param repeated the run to repeat, or null
 */
record TestRequest(
        Subject subject,
        @Nullable ProgramTest program,
        List<String> members,
        RequestedSettings asked,
        @Nullable Scenario repeated) {

    TestRequest repeating(Scenario saved) {
        return new TestRequest(
                subject, program, Scenario.members(saved.options()), asked.repeating(saved), saved);
    }

    TestRequest with(Subject other) {
        return new TestRequest(other, program, members, asked, repeated);
    }

    TestRequest withPlanFile(Path file) {
        return new TestRequest(subject, program, members, asked.withPlan(null, file), repeated);
    }

    /**
     * Returns what is asked, after reading the file of {@code --plan}.
     *
     * @throws IOException with one sentence for the user
     */
    RequestedSettings askedWithPlan() throws IOException {
        Path file = asked.faults().planFile();
        return file == null || repeated != null ? asked : subject.withPlan(asked, file, members);
    }
}
