package raft.harness.search;

import static org.assertj.core.api.Assertions.assertThat;

import raft.harness.run.PlantedBug;
import raft.harness.subject.Choice;
import raft.harness.subject.Installation;
import raft.harness.subject.Subject;
import raft.harness.subject.Subjects;
import raft.harness.system.SystemUnderTest;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Subjects from this project's examples. */
public final class TestSubjects implements Installation {
    public static final Path HOME = Path.of("..").toAbsolutePath().normalize();

    private TestSubjects() {}

    public static Subject program(Object bin) throws Exception {
        return of(bin.toString(), null, null, new Choice.Client(null, List.of(), null, null));
    }

    /**
     * @param folder has a copy of examples/sockets
     */
    static Subject sockets(Path folder) throws Exception {
        String client = "python3 " + HOME.resolve("examples/sockets/client.py");
        return of(
                null,
                "python3 node.py {index} {count}",
                folder,
                new Choice.Client(client, List.of(), "{8000+index}", null));
    }

    private static Subject of(String bin, String run, Path folder, Choice.Client client)
            throws Exception {
        var nodes = new Choice.Nodes(Map.of(), null, null, List.of(), false, null, null);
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
    static Path edited(String example, String find, String replace, Path folder)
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
        throw new UnsupportedOperationException();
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
