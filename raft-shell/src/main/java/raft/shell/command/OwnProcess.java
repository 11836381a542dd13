package raft.shell.command;

import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Creates the command line for another process of the lab, with the same Java and class path.
 *
 * <p>The new process stops, as after SIGTERM, when the process that started it is gone. Otherwise
 * {@code kill -9} of a nightly run would leave its current test and its containers running.
 */
public final class OwnProcess {
    private static final String STARTER = "raft.started.by";

    /**
     * Options of this JVM that the new one gets too: the start-up cache and the choice of JIT
     * compiler.
     */
    private static final Pattern INHERITED =
            Pattern.compile("(-XX:AOTCache=|-Xlog:aot|-XX:TieredStopAtLevel=).*");

    private OwnProcess() {}

    /** Makes this process end with its parent, if the parent used {@link #command}. */
    public static void endWithStarter() {
        Long starter = Long.getLong(STARTER);
        if (starter == null) {
            return;
        }
        Thread.ofVirtual()
                .name("end-with-starter")
                .start(() -> {
                    ProcessHandle.of(starter).ifPresent(it -> it.onExit().join());
                    System.exit(ExitStatus.FAILURE);
                });
    }

    /**
     * Returns the command line of the process.
     *
     * @param words arguments of {@code ./raft}
     */
    public static List<String> command(List<String> words) {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(
                List.of(
                        "-XX:+UseSerialGC",
                        "--enable-native-access=ALL-UNNAMED",
                        "--sun-misc-unsafe-memory-access=allow"));
        ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .filter(INHERITED.asMatchPredicate())
                .forEach(command::add);
        command.add("-D" + STARTER + "=" + ProcessHandle.current().pid());
        for (String name : List.of("raft.home", "raft.command")) {
            String value = System.getProperty(name);
            if (value != null) {
                command.add("-D" + name + "=" + value);
            }
        }
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), "raft.shell.Main"));
        command.addAll(words);
        return command;
    }
}
