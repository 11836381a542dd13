package raft.shell.machine;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

import raft.harness.real.docker.Doctor;
import raft.harness.real.docker.Doctor.Finding;
import raft.harness.real.docker.Doctor.State;
import raft.harness.real.docker.engine.DockerSettings;
import raft.harness.real.docker.engine.FaultTools;
import raft.harness.real.docker.engine.ProjectFolder;
import raft.harness.real.netns.Namespaces;
import raft.harness.support.files.FileTools;
import raft.shell.command.ExitStatus;
import raft.shell.command.Home;
import raft.shell.command.InSession;
import raft.shell.command.OutputForm;
import raft.shell.live.Session;

import tools.jackson.databind.json.JsonMapper;

import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Stream;

/** {@code ./raft doctor}: what works on this machine, and how to fix the rest. */
@Command(
        name = "doctor",
        mixinStandardHelpOptions = true,
        header = "Check this machine and say how to fix what is missing",
        description =
                "Check everything that 'raft test' needs, and say how to fix what is missing.",
        footer = {
            "Exit status: 0 if 'raft test' can use Docker here, 255 if something is missing.",
            "Example: raft doctor"
        })
public final class DoctorCommand implements Callable<Integer>, InSession {
    private static final int JAVA_FEATURE_MIN = 25;
    private static final int COLUMNS = 80;
    private static final int INDENT = 23;

    @Option(
            names = {"-o", "--output"},
            defaultValue = "text",
            paramLabel = "text|json",
            description = "format of the result (default: text)")
    OutputForm output = OutputForm.TEXT;

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private CommandSpec spec;

    private @Nullable Session session;

    @Override
    public void enter(Session entered) {
        session = entered;
    }

    @Override
    public Integer call() {
        Path nodeJar = Home.nodeJar();
        List<Finding> findings = new ArrayList<>();
        if (!Home.isRelease()) {
            findings.add(
                    jdk(Runtime.version().feature(), Path.of(System.getProperty("java.home", ""))));
            findings.add(
                    maven(System.getenv().getOrDefault("PATH", ""), Files.isReadable(nodeJar)));
        }
        findings.add(Doctor.writableDisk("disk-runs", Home.histories(session).normalize()));
        findings.add(Doctor.writableDisk("disk-cache", ProjectFolder.cache()));
        PrintWriter err = spec.commandLine().getErr();
        findings.addAll(
                Doctor.examine(
                        DockerSettings.ofUser(),
                        nodeJar,
                        line -> {
                            err.println(line);
                            err.flush();
                        }));
        findings.add(namespaces(Namespaces.problem()));
        findings.add(faultTools(FaultTools.find(err::println).whyNot()));
        findings.add(browser(System.getenv().getOrDefault("PATH", "")));
        boolean fit = isFit(findings);
        PrintWriter out = spec.commandLine().getOut();
        switch (output) {
            case JSON -> out.println(json(findings, fit));
            case TEXT -> text(findings, fit).forEach(out::println);
        }
        out.flush();
        return fit ? 0 : ExitStatus.FAILURE;
    }

    /** Returns whether everything that {@code raft test} needs is there. */
    static boolean isFit(List<Finding> findings) {
        return findings.stream()
                .noneMatch(finding -> finding.needed() && finding.state() == State.MISSING);
    }

    static Finding jdk(int feature, Path javaHome) {
        boolean whole =
                feature >= JAVA_FEATURE_MIN && Files.isExecutable(javaHome.resolve("bin/jlink"));
        return new Finding(
                "jdk",
                whole ? State.OK : State.MISSING,
                true,
                "Java "
                        + feature
                        + " in "
                        + javaHome
                        + (whole ? "" : "; a complete JDK 25 is needed"),
                whole ? "" : "install a JDK 25, for example Temurin, and set JAVA_HOME to it");
    }

    /** Maven is needed only if something must be built. */
    static Finding maven(String searchPath, boolean built) {
        return FileTools.program("mvn", searchPath)
                .map(mvn -> new Finding("maven", State.OK, !built, mvn.toString(), ""))
                .orElseGet(() ->
                        new Finding(
                                "maven",
                                State.MISSING,
                                !built,
                                built
                                        ? "not found; needed to rebuild after a change"
                                        : "not found, and nothing is built yet",
                                "install Maven 3.10, or run .ci/get maven"));
    }

    /** Namespaces are needed only for {@code --run} without containers. */
    static Finding namespaces(String problem) {
        return new Finding(
                "namespaces",
                problem.isEmpty() ? State.OK : State.MISSING,
                false,
                problem.isEmpty() ? "--run works without containers" : problem,
                "");
    }

    /** These programs are needed only for some faults of {@code --run} and {@code --bin}. */
    static Finding faultTools(String problem) {
        return new Finding(
                "fault-tools",
                problem.isEmpty() ? State.OK : State.MISSING,
                false,
                "clock, sync and packet faults without containers: "
                        + (problem.isEmpty() ? "built; a power loss also needs root" : problem),
                "");
    }

    /** A browser is needed only for tests of the reports. */
    static Finding browser(String searchPath) {
        return Stream.of("chromium", "chromium-browser", "google-chrome")
                .flatMap(name -> FileTools.program(name, searchPath).stream())
                .findFirst()
                .map(found -> new Finding("chromium", State.OK, false, found.toString(), ""))
                .orElseGet(() ->
                        new Finding(
                                "chromium",
                                State.MISSING,
                                false,
                                "not found; the lab's own browser tests are skipped",
                                "apt-get install chromium"));
    }

    static List<String> text(List<Finding> findings, boolean fit) {
        List<String> lines = new ArrayList<>();
        for (Finding finding : findings) {
            String state = finding.state().name().toLowerCase(Locale.ROOT);
            String head = String.format("%-8s %-13s ", state, finding.name());
            addWrapped(head, finding.found(), lines);
            if (!finding.remedy().isEmpty()) {
                String use = finding.needed() ? "to fix: " : "to fix (optional): ";
                addWrapped(" ".repeat(INDENT), use + finding.remedy(), lines);
            }
        }
        lines.add("");
        lines.add(
                fit
                        ? "./raft test can run here"
                        : "./raft test cannot use Docker until this is fixed; --cluster sim still"
                                + " works");
        return lines;
    }

    /** Wraps a text at 80 columns. */
    private static void addWrapped(String head, String words, List<String> lines) {
        StringBuilder line = new StringBuilder(head);
        for (String word : words.split(" ", -1)) {
            boolean first = line.toString().isBlank() || line.length() == head.length();
            if (!first && line.length() + 1 + word.length() > COLUMNS) {
                lines.add(line.toString());
                line = new StringBuilder(" ".repeat(INDENT));
                first = true;
            }
            line.append(first ? "" : " ").append(word);
        }
        lines.add(line.toString());
    }

    static String json(List<Finding> findings, boolean fit) {
        List<Map<String, Object>> checks = new ArrayList<>();
        for (Finding finding : findings) {
            Map<String, Object> check = new LinkedHashMap<>();
            check.put("name", finding.name());
            check.put("state", finding.state().name().toLowerCase(Locale.ROOT));
            check.put("needed", finding.needed());
            check.put("found", finding.found());
            check.put("remedy", finding.remedy());
            checks.add(check);
        }
        Map<String, Object> all = new LinkedHashMap<>();
        all.put("fit", fit);
        all.put("checks", checks);
        return JsonMapper.shared().writeValueAsString(all);
    }
}
