package raft.shell.history;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import raft.harness.search.serve.RunServer;

import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;

/** {@code ./raft serve}: all runs in a browser on this machine. */
@Command(
        name = "serve",
        mixinStandardHelpOptions = true,
        header = "Browse all runs in a web browser",
        description = {
            "Start a web server to search all recorded runs and see verdicts and trends.",
            "Only this machine can reach it. Ctrl-C stops it."
        },
        footer = {"Example: raft serve --port 8080"})
public final class ServeCommand implements Callable<Integer> {
    @Option(
            names = "--port",
            defaultValue = "8080",
            paramLabel = "N",
            description = "port to listen on, 0 for any free one (default: 8080)")
    private int port;

    @Mixin private Histories histories = new Histories();

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (port < 0 || port > 65535) {
            throw histories.usage("--port must be between 0 and 65535, got " + port);
        }
        RunServer server;
        try {
            server = RunServer.start(histories.root(), port);
        } catch (IOException e) {
            throw new IOException(
                    "port "
                            + port
                            + " is not available ("
                            + e.getMessage()
                            + "); choose another one with --port, or 0 for any free one",
                    e);
        }
        try (server) {
            String address = "http://localhost:" + server.port() + "/";
            histories
                    .out()
                    .println(
                            histories.json()
                                    ? JsonMapper.shared()
                                            .writeValueAsString(Map.of("address", address))
                                    : "All runs at " + address + "  (Ctrl-C stops the server)");
            histories.out().flush();
            // Runs until Ctrl-C.
            new CountDownLatch(1).await();
        }
        return 0;
    }
}
