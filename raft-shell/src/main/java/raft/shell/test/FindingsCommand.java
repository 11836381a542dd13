package raft.shell.test;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

import raft.harness.explain.report.DiagnosedRun;
import raft.harness.explain.report.RepeatCommand;
import raft.harness.explain.report.SavedRun;
import raft.harness.explain.report.ShortPath;
import raft.harness.search.ShrunkRuns;
import raft.harness.search.kept.Acceptance;
import raft.harness.search.kept.Anonymizer;
import raft.harness.search.kept.KeptFinding;
import raft.harness.search.kept.KeptFindings;
import raft.harness.search.kept.Violation;
import raft.shell.command.InSession;
import raft.shell.command.ProjectFindings;
import raft.shell.history.Histories;
import raft.shell.history.NamedRun;
import raft.shell.live.Session;
import raft.shell.live.UsageException;

import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;

/** {@code ./raft findings}: the findings that a team commits (docs/findings.md). */
@Command(
        name = "findings",
        mixinStandardHelpOptions = true,
        header = "Keep, accept and export findings",
        description =
                "Keep findings in the folder raft-findings of your project. Without a command, list"
                        + " them.",
        footer = {
            "",
            "RUN may also be a search or nightly run with one finding, or a kept finding.",
            "Examples:",
            "  ./raft findings keep                      keep the latest as a regression test",
            "  ./raft findings accept --reason 'issue 12'",
            "  ./raft findings export > issue.md"
        },
        subcommands = {
            FindingsCommand.Keep.class,
            FindingsCommand.Accept.class,
            FindingsCommand.Export.class
        })
public final class FindingsCommand implements Callable<Integer> {
    @Mixin private Histories histories = new Histories();

    @Override
    public Integer call() throws IOException {
        KeptFindings kept = ProjectFindings.read(histories.root());
        PrintWriter out = histories.out();
        for (String name : kept.byName().keySet()) {
            KeptFinding finding = kept.named(name);
            Acceptance acceptance = finding.accepted();
            String state = acceptance == null ? "kept" : kept.wasFixed(name) ? "fixed" : "accepted";
            if (histories.json()) {
                out.println(
                        JsonMapper.shared()
                                .createObjectNode()
                                .put("name", name)
                                .put("state", state)
                                .put("title", finding.title())
                                .put("reason", acceptance == null ? null : acceptance.reason()));
            } else {
                SimOutput.printWrapped(
                        out,
                        List.of(
                                "%s (%s): %s%s"
                                        .formatted(
                                                name,
                                                state,
                                                finding.title(),
                                                acceptance == null
                                                        ? ""
                                                        : ". Reason: " + acceptance.reason())));
            }
        }
        if (kept.byName().isEmpty() && !histories.json()) {
            out.println("No finding is kept; 'raft findings keep' adds the latest one.");
        }
        out.flush();
        return 0;
    }

    /** What the commands have in common. */
    abstract static class OfFinding implements Callable<Integer>, InSession {
        @Parameters(
                paramLabel = "RUN",
                defaultValue = "latest",
                description = "a run, a search, a nightly run or a kept finding (default: latest)")
        String word = "latest";

        @Mixin Histories histories = new Histories();

        @Spec
        @SuppressWarnings("NullAway.Init") // picocli sets it
        private CommandSpec spec;

        private @Nullable Session session;

        @Override
        public void enter(Session entered) {
            session = entered;
        }

        /** A search with several findings is not enough, because each needs its own decision. */
        Path run() throws IOException {
            NamedRun named = NamedRun.of(word, histories);
            List<Path> runs =
                    named.paths().stream()
                            .filter(path ->
                                    !(named instanceof NamedRun.Search) || Files.isDirectory(path))
                            .toList();
            if (runs.size() != 1) {
                throw new UsageException(
                        runs.isEmpty()
                                ? word + " has no saved finding; name the run of one"
                                : word
                                        + " has several findings; name one of them: "
                                        + String.join(
                                                ", ",
                                                runs.stream()
                                                        .map(ShortPath::of)
                                                        .map(String::valueOf)
                                                        .toList()));
            }
            return runs.getFirst().toRealPath();
        }

        /** Returns the finding of the named run, shrunk unless it is kept already. */
        private KeptFinding ofRun(KeptFindings kept, @Nullable Acceptance acceptance)
                throws IOException, InterruptedException {
            Path run;
            KeptFinding whole;
            try {
                run = run();
                whole = KeptFinding.of(run, ProjectFindings.project());
            } catch (IOException e) {
                throw new UsageException(String.valueOf(e.getMessage()));
            }
            String log = acceptance == null ? null : acceptance.log();
            if (!hasLogged(run, log)) {
                throw new UsageException(
                        "no node of that run has logged '"
                                + log
                                + "'; copy the pattern from a node.log");
            }
            if (kept.nameOfSame(whole) != null) {
                return whole;
            }
            Path small =
                    new ShrinkingBeforeKeep(spec.commandLine(), session, histories.root())
                            .smallest(run);
            return !small.equals(run) && hasLogged(small, log)
                    ? KeptFinding.of(small, ProjectFindings.project())
                    : whole;
        }

        private static boolean hasLogged(Path run, @Nullable String pattern) throws IOException {
            return pattern == null || Violation.of(run).hasLogged(Pattern.compile(pattern));
        }

        int save(@Nullable Acceptance acceptance) throws IOException, InterruptedException {
            KeptFindings kept = ProjectFindings.read(histories.root());
            String given = KeptFindings.nameOf(Path.of(word));
            boolean isKept = kept.byName().containsKey(given);
            KeptFinding finding = isKept ? kept.named(given) : ofRun(kept, acceptance);
            if (acceptance != null && acceptance.log() == null && finding.needsLog()) {
                throw new UsageException(
                        "the cause of this finding is unknown, so any other bug with its symptom"
                            + " would be accepted too; add --log with words that a node prints when"
                            + " this bug shows");
            }
            String name = isKept ? given : kept.nameFor(finding);
            kept.write(name, kept.byName().getOrDefault(name, finding).with(acceptance));
            PrintWriter out = histories.out();
            if (histories.json()) {
                out.println(
                        JsonMapper.shared()
                                .createObjectNode()
                                .put("name", name)
                                .put("file", kept.file(name).toString()));
            } else {
                out.println(
                        (acceptance == null ? "Kept as a regression test: " : "Accepted: ")
                                + finding.title());
                if (acceptance != null && acceptance.log() == null && finding.isVague()) {
                    SimOutput.printWrapped(
                            out,
                            List.of(
                                    "Warning: no messages prove its cause, so another bug with"
                                        + " these symptoms and faults would be accepted too. --log"
                                        + " narrows that."));
                }
                out.println("Commit this file: " + ShortPath.of(kept.file(name)));
                out.println("To check a fix: " + RepeatCommand.of(kept.file(name)));
            }
            out.flush();
            return 0;
        }
    }

    @Command(
            name = "keep",
            mixinStandardHelpOptions = true,
            description = "Shrink a finding and keep it as a regression test; undoes 'accept'",
            footer = "Example: raft findings keep latest")
    static final class Keep extends OfFinding {
        @Override
        public Integer call() throws IOException, InterruptedException {
            return save(null);
        }
    }

    @Command(
            name = "accept",
            mixinStandardHelpOptions = true,
            description = "Accept an open finding, so that it fails no test or search",
            footer = "Example: raft findings accept latest --reason 'issue 12'")
    static final class Accept extends OfFinding {
        @Option(
                names = "--reason",
                required = true,
                paramLabel = "TEXT",
                description = "why it may stay open, such as a link to its issue")
        String reason = "";

        @Option(
                names = "--log",
                paramLabel = "PATTERN",
                description = "accept it only if a node's log has this regular expression")
        @Nullable String log;

        @Override
        public Integer call() throws IOException, InterruptedException {
            try {
                return save(new Acceptance(reason, log));
            } catch (IllegalArgumentException e) {
                throw new UsageException(String.valueOf(e.getMessage()));
            }
        }
    }

    @Command(
            name = "export",
            mixinStandardHelpOptions = true,
            description = "Print a finding as Markdown, for an issue tracker",
            footer = "Example: raft findings export latest > issue.md")
    static final class Export extends OfFinding {
        @Override
        public Integer call() throws IOException {
            KeptFindings kept = ProjectFindings.read(histories.root());
            String name = KeptFindings.nameOf(Path.of(word));
            if (kept.byName().containsKey(name)) {
                throw new UsageException(
                        "a kept finding has no messages and logs; run '%s', and then export 'latest'"
                                .formatted(RepeatCommand.of(kept.file(name))));
            }
            Path run = run();
            DiagnosedRun diagnosed = DiagnosedRun.of(run);
            if (diagnosed == null) {
                throw new UsageException(
                        ShortPath.of(run) + " has no violation; name the run of a finding");
            }
            String same =
                    kept.byName().isEmpty() || !RepeatCommand.canReplay(new SavedRun(run))
                            ? null
                            : kept.nameOfSame(
                                    KeptFinding.of(
                                            Objects.requireNonNullElse(ShrunkRuns.of(run), run),
                                            ProjectFindings.project()));
            String text =
                    new FindingMarkdown(
                                    new SavedRun(run),
                                    diagnosed,
                                    new Anonymizer(ProjectFindings.project()))
                            .text(same == null ? null : kept.file(same));
            histories
                    .out()
                    .println(
                            histories.json()
                                    ? JsonMapper.shared()
                                            .createObjectNode()
                                            .put("markdown", text)
                                            .toString()
                                    : text);
            histories.out().flush();
            return 0;
        }
    }
}
