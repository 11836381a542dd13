package raft.shell.timetravel;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import raft.checker.Verdict;
import raft.harness.cluster.RoleStory;
import raft.harness.explain.report.DiagnosedRun;
import raft.harness.judge.Rule;
import raft.harness.judge.Rules;
import raft.harness.subject.follow.EventCursor;
import raft.harness.virtual.sim.travel.Moment;
import raft.harness.virtual.sim.travel.NodeFields;
import raft.harness.virtual.sim.travel.Story;
import raft.harness.virtual.sim.travel.Travel;
import raft.shell.drive.LookCommands;
import raft.shell.live.UsageException;
import raft.shell.view.ExplanationView;
import raft.shell.view.StoryView;
import raft.shell.view.TextLines;

import java.util.List;
import java.util.Map;
import java.util.function.LongFunction;

/** {@code why [NODE.FIELD]} inside the shell. */
@Command(
        name = "why",
        description = "Explain a violation, or how a node reached its state.",
        footer = {
            "",
            "Shows the last event that changed the field, then its cause, and so on."
                    + " 'goto #EVENT' goes to one of these events.",
            "Fields, written as NODE.FIELD: role, term, votedFor, leader, commit, last (the last"
                + " log entry), snapshot, members, state (up, paused or down). In Docker, only role"
                + " works.",
            "",
            "Examples:",
            "  why                 explain the violation, if there is one",
            "  why leader          how the current leader was elected",
            "  why n1.term"
        })
public final class WhyVerb extends TravelCommand {
    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "FIELD",
            description =
                    "a field such as n1.term; n1 alone means n1.role (default: explain the"
                            + " violation)")
    @Nullable String field;

    @Option(
            names = "--count",
            paramLabel = "N",
            defaultValue = "12",
            description = "show at most N events (default: 12)")
    int count;

    @Override
    protected int go() throws InterruptedException {
        requireAtLeast("--count", count, 1);
        String wanted = field;
        if (wanted == null) {
            violation();
        } else {
            state(wanted);
        }
        return 0;
    }

    @Override
    protected int goInRecord(EventCursor cursor) throws InterruptedException {
        if (field != null) {
            return go();
        }
        DiagnosedRun diagnosedRun = DiagnosedRun.of(cursor.folder());
        if (isJson()) {
            json(diagnosedRun == null ? Map.of("violation", false) : diagnosedRun.diagnosis());
        } else if (diagnosedRun == null) {
            say("this run has recorded no violation");
        } else {
            say(ExplanationView.lines(diagnosedRun, true, List.of(), width()));
        }
        return 0;
    }

    private void violation() throws InterruptedException {
        if (cluster().isSimulated() && tellBroken()) {
            Rule rule = cluster().travel(Travel::brokenRules).getFirst().rule();
            if (!Rules.speaksForItself(rule) && !isJson()) {
                say(TextLines.wrap("", rule.requirement(), width()));
            }
            tell(cluster().travel(travel -> Story.ofViolation(travel, count)));
            return;
        }
        Verdict verdict = check();
        if (verdict instanceof Verdict.Violation violation) {
            tellImpossible(violation);
            if (cluster().isSimulated()) {
                tell(cluster().travel(travel -> Story.ofViolation(travel, count)));
            }
        } else if (verdict instanceof Verdict.Unknown unknown) {
            if (isJson()) {
                json(Map.of("unknown", unknown.reason()));
            } else {
                say(
                        TextLines.wrap(
                                "",
                                "the check of the clients' operations ended early: "
                                        + unknown.reason(),
                                width()));
            }
        } else if (isJson()) {
            json(Map.of("violation", false));
        } else {
            say(
                    "there is no violation so far"
                            + (cluster().isSimulated() ? "; 'goto violation' looks for one" : ""));
        }
    }

    private void state(String wanted) throws InterruptedException {
        int dot = wanted.lastIndexOf('.');
        String node = node(dot < 0 ? wanted : wanted.substring(0, dot));
        String name = dot < 0 ? "role" : wanted.substring(dot + 1);
        if (!NodeFields.ALL.contains(name)) {
            throw new UsageException(
                    "unknown field '" + name + "'; write " + String.join(", ", NodeFields.ALL));
        }
        if (!cluster().isSimulated()) {
            reportedRole(node, name);
            return;
        }
        String value =
                cluster().travel(travel -> NodeFields.value(travel.world().view(node), name));
        List<Story.Line> story =
                cluster()
                        .travel(travel -> {
                            Moment changed = travel.lastChange(node, name);
                            return changed == null ? List.of() : Story.of(travel, changed, count);
                        });
        if (isJson()) {
            json(Map.of("field", wanted, "value", value));
        }
        sayInText(
                node
                        + "."
                        + name
                        + " is "
                        + value
                        + (story.isEmpty() ? " and has not changed since the start" : ""));
        tell(story);
    }

    /** Nodes in containers report why their roles changed, but not what caused other changes. */
    private void reportedRole(String node, String field) throws InterruptedException {
        if (!field.equals("role")) {
            throw new UsageException(
                    (cluster().played() == null ? "in containers" : "in a recorded run")
                            + ", 'why' can explain only a node's role, for example 'why "
                            + node
                            + "'; 'trace --node "
                            + node
                            + "' shows other changes");
        }
        List<RoleStory.Line> story = RoleStory.of(cluster().transitions(Map.of()), node);
        if (isJson()) {
            json(story);
        } else if (story.isEmpty()) {
            say(node + " has not reported a change of its role");
        } else {
            for (RoleStory.Line line : story) {
                String when = LookCommands.time(cluster(), line.millis()) + "  ";
                say(TextLines.beside(when, line.words(), width()));
            }
        }
    }

    private void tell(List<Story.Line> lines) throws InterruptedException {
        LongFunction<String> clients = cluster().clientNames();
        List<Story.Line> story = lines.stream().map(line -> line.named(clients)).toList();
        if (isJson()) {
            story.forEach(line -> json(eventObject(line.moment(), line.words())));
        } else {
            say(StoryView.lines(story, width()));
        }
    }
}
