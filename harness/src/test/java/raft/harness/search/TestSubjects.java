package raft.harness.search;

import static org.assertj.core.api.Assertions.assertThat;

import raft.harness.cluster.ClusterKind;
import raft.harness.run.PlantedBug;
import raft.harness.subject.Choice;
import raft.harness.subject.Installation;
import raft.harness.subject.Subject;
import raft.harness.subject.Subjects;
import raft.harness.system.SystemUnderTest;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Subjects from this project's examples. */
public final class TestSubjects implements Installation {
    public static final Path HOME = Path.of("..").toAbsolutePath().normalize();

    private static final Choice.Client NO_CLIENT = new Choice.Client(null, List.of(), null, null);
    private static final Choice.Nodes USUAL_NODES =
            new Choice.Nodes(Map.of(), null, null, List.of(), false, null, null);

    private TestSubjects() {}

    public static Subject program(Object bin) throws Exception {
        return of(bin.toString(), null, null, NO_CLIENT, USUAL_NODES);
    }

    /**
     * @param folder has a copy of examples/sockets
     */
    public static Subject sockets(Path folder) throws Exception {
        String client = "python3 " + HOME.resolve("examples/sockets/client.py");
        return command(folder, "python3 node.py {index} {count}", client, Map.of());
    }

    /** Returns nodes of --run that listen on the ports from 8000 on. */
    public static Subject command(
            Path folder, String run, String client, Map<String, String> variables)
            throws Exception {
        return of(
                null,
                run,
                folder,
                new Choice.Client(client, List.of(), "{8000+index}", null),
                new Choice.Nodes(variables, null, null, List.of(), false, null, null));
    }

    /**
     * Returns our own node in the simulation.
     *
     * @param bug the ID or the file of a planted bug, or null
     */
    public static Subject ownNode(Object bug) {
        return ownNode(Objects.toString(bug, null), ClusterKind.SIM);
    }

    /** Returns a subject in real time that needs nothing until it is started. */
    public static Subject inContainers() {
        return ownNode(null, ClusterKind.DOCKER);
    }

    private static Subject ownNode(String bug, ClusterKind place) {
        return Subjects.of(
                new Choice(
                        null,
                        List.of(),
                        null,
                        null,
                        bug,
                        place,
                        false,
                        null,
                        null,
                        List.of(),
                        null,
                        null,
                        NO_CLIENT,
                        USUAL_NODES),
                new TestSubjects());
    }

    /** Copies a planted bug to a file, so that a test can change the program under one name. */
    public static Path plant(String id, Path file) throws IOException {
        Path bugs = HOME.resolve("harness/src/main/resources/raft/harness/run/planted");
        return Files.copy(bugs.resolve(id + ".json"), file, StandardCopyOption.REPLACE_EXISTING);
    }

    private static Subject of(
            String bin, String run, Path folder, Choice.Client client, Choice.Nodes nodes)
            throws Exception {
        Subject subject =
                Subjects.of(
                        new Choice(
                                bin, List.of(), null, null, null, null, false, null, null,
                                List.of(), run, folder, client, nodes),
                        new TestSubjects());
        subject.prepare(List.of("n1", "n2", "n3"));
        return subject;
    }

    /** Copies an example into a folder, with one edit. */
    public static Path edited(String example, String find, String replace, Path folder)
            throws IOException {
        Path source = HOME.resolve("examples").resolve(example);
        String text = Files.readString(source);
        assertThat(text).contains(find);
        return Files.writeString(folder.resolve(source.getFileName()), text.replace(find, replace));
    }

    @Override
    public Path folder() {
        return HOME;
    }

    @Override
    public Path nodeJar() {
        throw new UnsupportedOperationException();
    }

    @Override
    public Path nodeSources() {
        return HOME.resolve("raft-node/src/main/java");
    }

    @Override
    public Path plantedFolder(PlantedBug bug) {
        throw new UnsupportedOperationException();
    }

    @Override
    public SystemUnderTest system(String name) {
        throw new UnsupportedOperationException();
    }
}
