package raft.harness.virtual.scheduled;

import org.jspecify.annotations.Nullable;

import raft.harness.clients.program.ClientCompiler;
import raft.harness.clients.program.Program;
import raft.harness.real.docker.engine.ContainerSpec;
import raft.harness.real.docker.engine.ContainerSpec.Mount;
import raft.harness.real.docker.engine.Sandbox;
import raft.harness.support.os.User;
import raft.harness.support.os.UserHome;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Gives the clients' host in a sandbox those folders of this machine that a client may need. No
 * node sees them.
 */
final class MachineFiles {
    private static final List<String> SYSTEM =
            List.of("/bin", "/etc", "/lib", "/lib64", "/nix", "/opt", "/sbin", "/usr");

    /** The fixed name of the temporary folder with a compiled client. */
    private static final String BUILT = "/raftlab-built";

    private MachineFiles() {}

    /**
     * @param leader the command that asks for the leader, or null
     */
    static ContainerSpec of(Program client, @Nullable String leader) throws IOException {
        Path working = Path.of("").toAbsolutePath();
        Path home = UserHome.folder(System.getenv());
        Path built = ClientCompiler.folderOf(client);
        List<String> texts = new ArrayList<>(client.launched());
        texts.add(Objects.requireNonNullElse(leader, ""));
        System.getenv().forEach((name, value) -> texts.add(name.endsWith("PATH") ? value : ""));
        SortedSet<Path> folders = new TreeSet<>(List.of(working, home.resolve(".local")));
        SYSTEM.forEach(folder -> folders.add(Path.of(folder)));
        for (Path named :
                texts.stream()
                        .flatMap(text -> Stream.of(text.split("[:=*]|\\s(?=/)")))
                        .filter(word -> word.matches("/[^\\x00]+"))
                        .map(Path::of)
                        .filter(Files::exists)
                        .toList()) {
            if (built == null || !named.startsWith(built)) {
                folders.addAll(
                        List.of(
                                installation(named.normalize(), home),
                                installation(named.toRealPath(), home)));
            }
        }
        List<Mount> mounts = new ArrayList<>(List.of(new Mount(Mount.Kind.TMPFS, "/tmp")));
        List<Path> taken = new ArrayList<>();
        for (Path folder : folders) {
            boolean isNew = taken.stream().noneMatch(folder::startsWith) || folder.equals(working);
            if (isNew
                    && Files.exists(folder)
                    && Sandbox.whyNotGiven(folder).isEmpty()
                    && !folder.toString().matches("/(dev|proc|sys)(/.*)?")) {
                taken.add(folder);
                mounts.add(
                        new Mount(
                                folder.equals(working) ? Mount.Kind.LAYER : Mount.Kind.READ_ONLY,
                                folder.toString(),
                                folder.toRealPath().toString()));
            }
        }
        if (built != null) {
            mounts.add(new Mount(Mount.Kind.READ_ONLY, BUILT, built.toString()));
        }
        User user = User.ofProcess();
        var rights =
                new ContainerSpec.Rights(
                        user.uid() + ":" + user.gid(),
                        List.of(),
                        ContainerSpec.Rights.USUAL.capabilities());
        return ContainerSpec.EMPTY
                .withCommand(List.of(), working.toString())
                .with(rights, Set.of())
                .withMounts(mounts);
    }

    /** Returns the folder that a file belongs to, such as ~/.pyenv for a program of pyenv. */
    private static Path installation(Path file, Path home) {
        Path folder = Files.isDirectory(file) ? file : file.resolveSibling("");
        if (folder.startsWith(home)
                && !folder.equals(home)
                && home.relativize(folder).toString().startsWith(".")) {
            return home.resolve(home.relativize(folder).getName(0));
        }
        return folder.endsWith("bin") && folder.getNameCount() > 1
                ? folder.resolveSibling("")
                : folder;
    }

    /** Takes the random name of the temporary folder out of a command. */
    static List<String> withFixedNames(List<String> words, ContainerSpec container) {
        return container.mounts().stream()
                .filter(mount -> mount.path().equals(BUILT))
                .findFirst()
                .map(mount ->
                        words.stream().map(word -> word.replace(mount.source(), BUILT)).toList())
                .orElse(words);
    }
}
