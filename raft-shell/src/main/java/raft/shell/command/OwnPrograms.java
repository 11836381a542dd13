package raft.shell.command;

import raft.harness.clients.program.Program;
import raft.harness.explain.report.RunParameters;
import raft.harness.explain.report.SavedRun;
import raft.harness.plan.NodeImplementation;
import raft.harness.real.docker.engine.ProjectFolder;
import raft.harness.run.PlantedBug;
import raft.harness.subject.Choice;
import raft.harness.subject.Subject;
import raft.harness.support.files.Git;
import raft.harness.support.files.ShellWords;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Decides which programs a saved run may start without {@link Consent}. The owner of the run's
 * files proves little, because an unpacked download belongs to the user too.
 *
 * @param notes the folder with a file for each command that this user has tested
 * @param project the user's project
 */
public record OwnPrograms(Path notes, Path project, Trust trust) {
    /** These run the file that follows them, and do nothing else with it. */
    private static final Pattern INTERPRETER =
            Pattern.compile("python[0-9.]*|node|ruby|perl|php|lua|java( -jar)?");

    public static OwnPrograms ofUser() {
        Path options = Home.trustedProjectFile();
        return new OwnPrograms(
                ProjectFolder.cache().resolve("tested"),
                options == null ? Path.of("").toAbsolutePath() : options.resolveSibling(""),
                Trust.ofUser());
    }

    /** Notes that the user has asked to test these nodes. */
    public void add(NodeImplementation nodes) {
        commands(nodes).forEach(this::add);
    }

    /** Notes that the user has asked to test this subject in the working folder. */
    public void add(Subject subject) {
        Choice choice = subject.choice();
        add(choice.simulatedNodes());
        if (!choice.isOwnNode()) {
            add(command(Path.of("").toAbsolutePath(), subject.arguments(), choice.binArguments()));
        }
    }

    private void add(List<String> command) {
        try {
            Files.createDirectories(notes);
            Files.writeString(note(command), ShellWords.line(command));
        } catch (IOException e) { // The user will be asked.
        }
    }

    /** Returns whether the user has tested the subject of these options in this folder. */
    public boolean wasTested(Path folder, List<String> options, List<String> programArguments) {
        try {
            return wasTested(command(folder, options, programArguments));
        } catch (IOException e) {
            return false;
        }
    }

    private static List<String> command(
            Path folder, List<String> options, List<String> programArguments) {
        return Stream.of(List.of("in", folder.toString()), options, List.of("--"), programArguments)
                .flatMap(List::stream)
                .toList();
    }

    /**
     * Returns whether all code that these nodes would run is the lab's or the user's own.
     *
     * @param saved the file that names the nodes
     */
    boolean includes(NodeImplementation nodes, Path saved) {
        try {
            for (List<String> command : commands(nodes)) {
                if (!wasTested(command) && !isOfProject(command, saved.toRealPath())) {
                    return false;
                }
            }
            return true;
        } catch (IOException | InvalidPathException e) {
            return false;
        }
    }

    /** A planted bug in a file is Java code, which the lab compiles and runs. */
    private static List<List<String>> commands(NodeImplementation nodes) {
        List<List<String>> commands = new ArrayList<>();
        if (nodes.bin() != null) {
            try {
                commands.add(Program.find(nodes.bin(), List.of()).command());
            } catch (IOException e) { // It cannot start either, and the caller will say why.
            }
        }
        if (nodes.bug() != null && PlantedBug.isFile(nodes.bug())) {
            commands.add(List.of(Path.of(nodes.bug()).toAbsolutePath().normalize().toString()));
        }
        return commands;
    }

    private Path note(List<String> command) {
        byte[] line = ShellWords.line(command).getBytes(StandardCharsets.UTF_8);
        return notes.resolve(UUID.nameUUIDFromBytes(line).toString());
    }

    private boolean wasTested(List<String> command) throws IOException {
        Path note = note(command);
        return Files.exists(note) && Files.readString(note).equals(ShellWords.line(command));
    }

    /** Covers regression files on a fresh machine, and the runs of earlier releases. */
    private boolean isOfProject(List<String> command, Path saved) throws IOException {
        if (!trust.problem(saved).isEmpty()) {
            return false;
        }
        return Git.tracks(project, saved)
                || (!wasRecordedElsewhere(saved) && runsOnlyOwnFile(command, saved));
    }

    private boolean wasRecordedElsewhere(Path saved) {
        RunParameters.Source source = new SavedRun(saved.resolveSibling("")).parameters().source();
        String folder = source == null ? "" : source.folder();
        return !folder.isEmpty() && !Path.of(folder).startsWith(project);
    }

    /** With arguments of a stranger's choice, even the user's own scripts can do harm. */
    private boolean runsOnlyOwnFile(List<String> command, Path saved) throws IOException {
        Path file = Path.of(command.getLast());
        if (!file.isAbsolute() || !Files.isRegularFile(file) || !isOwn(file.toRealPath(), saved)) {
            return false;
        }
        if (command.size() == 1) {
            return true;
        }
        Path first = Path.of(command.getFirst());
        List<String> before = new ArrayList<>(command.subList(0, command.size() - 1));
        before.set(0, String.valueOf(first.getFileName()));
        return INTERPRETER.matcher(String.join(" ", before)).matches()
                && (isOnPath(first) || isOwn(first.resolveSibling("").toRealPath(), saved));
    }

    private static boolean isOnPath(Path program) {
        return List.of(System.getenv().getOrDefault("PATH", "").split(":", -1))
                .contains(String.valueOf(program.getParent()));
    }

    /** A file that shares a subfolder of the project with a saved run may have come with it. */
    private boolean isOwn(Path file, Path saved) throws IOException {
        Path top = project.toRealPath();
        if (!file.startsWith(top) || !trust.problem(file).isEmpty()) {
            return false;
        }
        boolean isInsideRun =
                Files.exists(top.resolve(SavedRun.TEST))
                        || Files.exists(top.resolve("failures.jsonl"));
        return !isInsideRun && !saved.startsWith(top.resolve(top.relativize(file).getName(0)));
    }
}
