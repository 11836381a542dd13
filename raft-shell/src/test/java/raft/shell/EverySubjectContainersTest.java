package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import raft.harness.real.docker.engine.Engine;
import raft.harness.real.docker.engine.Images;
import raft.harness.subject.Subject;
import raft.harness.system.ImageSource;
import raft.testing.InstalledPrograms;
import raft.testing.NeedsPrograms;
import raft.testing.Size;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Walks through all subjects and all three uses. */
@Tag("containers")
@NeedsPrograms("python3")
final class EverySubjectContainersTest {
    private static final Path EXAMPLES = CommandRun.HOME.resolve("docker/examples");
    private static final Path SOCKETS = CommandRun.HOME.resolve("examples/sockets");
    private static String netImage = "";
    private static String nodeImage = "";
    @TempDir private Path folder;

    @BeforeAll
    static void anEngineAnswers() throws Exception {
        CommandRun.requireContainers();
        InstalledPrograms.assumeCompose();
        try (Engine engine = Engine.connect()) {
            Images.Ready images =
                    Images.ensure(
                            engine,
                            new ImageSource.NodeJar(
                                    CommandRun.HOME.resolve("raft-node/target/raft-node.jar")),
                            System.out::println);
            netImage = images.net();
            nodeImage = images.node();
        }
    }

    /** The shell has no sandbox, so that subject has a test of its own. */
    static Stream<String> subjects() {
        return Size.chosen() == Size.NIGHTLY
                ? leaves(Subject.class)
                        .map(Class::getSimpleName)
                        .filter(name -> !name.equals("Sandboxed"))
                : Stream.of("Composed");
    }

    private static Stream<Class<?>> leaves(Class<?> type) {
        return type.isSealed()
                ? Stream.of(type.getPermittedSubclasses())
                        .flatMap(EverySubjectContainersTest::leaves)
                : Stream.of(type);
    }

    private String options(String subject) throws IOException {
        return switch (subject) {
            case "OwnNode" -> "--cluster docker --nodes 1";
            case "Simulated" -> "--cluster sim --nodes 1";
            case "Image" -> "--image " + nodeImage + " --nodes 1";
            case "Store" -> "--system etcd --nodes 1";
            case "Programs" ->
                    "--bin " + CommandRun.HOME.resolve("examples/store.py") + " --nodes 1";
            case "Composed" ->
                    "--client "
                            + EXAMPLES.resolve("compose/client.py")
                            + " --compose "
                            + Files.writeString(
                                    folder.resolve("compose.yml"),
                                    "services: {store: {image: '%s', command: perl /server 80 81 /tmp, expose: [80], volumes: ['%s:/server:ro']}}"
                                            .formatted(
                                                    netImage,
                                                    EXAMPLES.resolve("system/image/server")));
            case "Command" ->
                    "--nodes 1 --port 8000 --client "
                            + SOCKETS.resolve("client.py")
                            + " --run "
                            + Files.writeString(
                                            folder.resolve("node"),
                                            "#!/bin/sh\nexec python3 "
                                                    + SOCKETS.resolve("node.py")
                                                    + " 0 1\n")
                                    .toAbsolutePath();
            default -> throw new AssertionError("add the options of the subject " + subject);
        };
    }

    @ParameterizedTest
    @MethodSource("subjects")
    @Tag("grows")
    void worksInTheShellAndInANight(String subject) throws Exception {
        String options = options(subject);
        folder.resolve("node").toFile().setExecutable(true);
        Commands commands = new Commands(folder.resolve("runs"));
        Commands.Ended shell =
                CommandRun.shell(
                        folder,
                        "up "
                                + options
                                + "; put 7 1; get 7; status; workload register --rate 20; wait"
                                + " 500ms; workload stop; check; why");
        assertThat(shell.status()).as("%s", shell).isZero();
        assertThat(shell.out()).contains("ok  1  (", "valid", "no violation");

        // A night runs './raft test' with these options.
        Commands.Ended night =
                commands.run(
                        ("nightly --rounds 1 --canary none --faults none --workload register"
                                        + " --time-limit 2s --rate 200 "
                                        + options)
                                .split(" "));
        assertThat(night.out())
                .as("%s", night)
                .contains("1 of 1 combinations tested; 0 new failures");
        assertThat(night.out()).containsPattern("(?m)^(valid|no evidence|insufficient)");
        try (Stream<Path> files = Files.walk(folder.resolve("runs/nightly"))) {
            assertThat(files.map(file -> file.getFileName().toString()))
                    .contains("junit.xml", "index.html", "results.json", "report.html");
        }
    }

    @Test
    @Tag("nightly")
    void aNightSearchesContainersInTheSandbox() throws IOException {
        String line =
                "nightly --rounds 1 --canary none --workload register --time-limit 5s --cluster"
                        + " docker --nodes 3 --virtual-time";
        Commands.Ended night = new Commands(folder.resolve("runs")).run(line.split(" "));

        assertThat(night.out())
                .as("%s", night)
                .contains("1 of 1 combinations tested; 0 new failures");
        assertThat(Path.of(night.out().lines().toList().getLast()))
                .content()
                .contains("Search: virtual time");
    }

    /** These nodes send from their first moment on, and serve only after a datagram has come. */
    @Test
    void datagramsToLoopbackReachAnotherContainer() throws Exception {
        Files.copy(EXAMPLES.resolve("system/image/server"), folder.resolve("server"));
        Files.writeString(
                folder.resolve("node.pl"),
                """
                use Socket;
                my $index = shift;
                socket(my $peer, PF_INET, SOCK_DGRAM, 0) or die $!;
                bind($peer, pack_sockaddr_in(7000 + $index, INADDR_LOOPBACK)) or die $!;
                if (fork) {
                    recv($peer, my $datagram, 1, 0);
                    exec 'perl', 'server', 8000 + $index, 9000 + $index, '/tmp';
                }
                while (1) {
                    send($peer, 'x', 0, pack_sockaddr_in(7001 - $index, INADDR_LOOPBACK));
                    select(undef, undef, undef, 0.01);
                }
                """);
        String up =
                "up --run 'perl node.pl {index}' --port '{8000+index}' --nodes 2 --image %s --client %s"
                        .formatted(netImage, EXAMPLES.resolve("compose/client.py"));

        Commands.Ended shell =
                Commands.inFolder(
                        folder, List.of("shell", "--store", "runs", "-c", up + "; put 7 1"));
        assertThat(shell.status()).as(shell.said()).isZero();
    }
}
