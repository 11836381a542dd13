package raft.harness.virtual.debug;

import raft.harness.virtual.scheduled.Debugger.Stop;

import java.io.IOException;
import java.io.InputStream;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Shows the inside of a node in Java. A JVM takes its debug agent only at its start, and the agent
 * changes the run. So a node without one gives only its frames.
 */
record JavaDebuggers(Terminal terminal, Path scripts) {
    private static final String AGENT =
            "JAVA_TOOL_OPTIONS=-agentlib:jdwp=transport=dt_socket,server=y,suspend=n,address=5005";

    /** The runtime, and libraries that only move, encode or store bytes. */
    private static final List<String> LIBRARIES =
            List.of(
                    "java.",
                    "javax.",
                    "jdk.",
                    "sun.",
                    "com.sun.",
                    "com.google.",
                    "io.netty.",
                    "io.grpc.",
                    "com.fasterxml.",
                    "org.jooq.",
                    "org.rocksdb.",
                    "org.sqlite.",
                    "org.slf4j.",
                    "org.apache.logging.",
                    "ch.qos.");

    void printFrames(Stop stop, NodeProcess process, List<String> classes)
            throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(tool(process, "java").toString()));
        command.add("--add-modules=jdk.hotspot.agent");
        for (String part : List.of("", ".oops", ".runtime", ".debugger", ".utilities")) {
            command.add("--add-exports=jdk.hotspot.agent/sun.jvm.hotspot" + part + "=ALL-UNNAMED");
        }
        command.add(scripts.resolve("Frames.java").toString());
        command.add(Long.toString(process.pid()));
        command.add(Long.toString(process.thread(stop.thread()).own()));
        command.add(String.join(",", LIBRARIES));
        command.addAll(classes);
        stop.handOver(0);
        var frames = new ProcessBuilder(command).redirectErrorStream(true);
        frames.environment().remove("JAVA_TOOL_OPTIONS");
        Process reader = frames.start();
        // It warns of each thread whose registers it seeks in the wrong namespace, and needs none.
        reader.inputReader()
                .lines()
                .filter(line -> !line.startsWith("WARNING"))
                .forEach(terminal.out()::println);
        if (reader.waitFor() != 0) {
            throw new IOException(
                    "this JVM does not show its frames; give it Java's agent, as in docs/debug.md");
        }
        terminal.say(
                "To step through the handler in jdb or an IDE, add this to the nodes' options, let"
                        + " 'raft replay' find the bug again, and debug that run:");
        terminal.out().println("  --env " + AGENT);
    }

    /** Returns a program of the node's own JDK. */
    private static Path tool(NodeProcess process, String name) throws IOException {
        Path java = process.executable();
        if (!Files.isExecutable(java.resolveSibling("jdb"))) {
            throw new IOException(
                    java + " has no debugger; run the nodes on a whole JDK of the same version");
        }
        return java.resolveSibling(name);
    }

    /** Lets an IDE or jdb attach, and waits until the user leaves. */
    void attach(Stop stop, NodeProcess process) throws IOException, InterruptedException {
        String address = "127.0.0.1:" + stop.handOver(process.agentPort());
        terminal.say(
                "Press Enter for jdb. Or attach your IDE to %s, set a breakpoint, and type 'go'."
                        .formatted(address));
        if (terminal.readLine().strip().equals("go")) {
            stop.release();
            terminal.say("The node goes on. Press Enter to end the replay.");
            terminal.readLine();
            return;
        }
        Process jdb =
                new ProcessBuilder(
                                tool(process, "jdb").toString(),
                                "-J-Duser.language=en",
                                "-attach",
                                address)
                        .redirectErrorStream(true)
                        .start();
        try {
            runToOwnCode(jdb, stop);
            terminal.say("In jdb, try 'next', 'locals', 'dump this', or 'stop in' and 'cont'.");
            Thread.ofPlatform().daemon().start(() -> passInput(jdb));
            jdb.getInputStream().transferTo(terminal.out());
            jdb.waitFor();
        } finally {
            jdb.destroy();
        }
    }

    private static void runToOwnCode(Process jdb, Stop stop) throws IOException {
        String excluded = LIBRARIES.stream().map(one -> one + "*").collect(Collectors.joining(","));
        type(jdb, "exclude " + excluded + "\ntrace methods\nversion\n");
        skipTo(jdb.getInputStream(), "Java Debug Interface");
        stop.release();
        skipTo(jdb.getInputStream(), "Method e");
        skipTo(jdb.getInputStream(), "\n");
        type(jdb, "untrace\nwhere\n");
    }

    private static void type(Process jdb, String lines) throws IOException {
        Writer input = jdb.outputWriter(StandardCharsets.UTF_8);
        input.write(lines);
        input.flush();
    }

    private static void skipTo(InputStream output, String text) throws IOException {
        var seen = new StringBuilder();
        while (seen.indexOf(text, Math.max(0, seen.length() - text.length())) < 0) {
            int next = output.read();
            if (next < 0) {
                throw new IOException("jdb has ended: " + seen.toString().strip());
            }
            seen.append((char) next);
        }
    }

    private void passInput(Process jdb) {
        try {
            for (String line = terminal.readLine(); !line.isEmpty(); line = terminal.readLine()) {
                type(jdb, line);
            }
            type(jdb, "exit\n");
        } catch (IOException e) {
            // The user has left jdb.
        }
    }
}
