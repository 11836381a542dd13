package raft.harness.clients.program;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.CountedTerms;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import java.util.stream.Stream;

/**
 * Asks a node whether it is the leader, as load balancers do. The question is a URL or a shell
 * command. The node is the leader if the URL answers 200, or if the command exits with status 0. A
 * pattern after the URL must also be found in the text of the answer.
 *
 * <p>{@link Placeholders} puts the node into the question.
 */
final class LeaderQuestion {
    /** How long an answer may take. {@code docs/compose.md} names this limit. */
    private static final long LIMIT_MILLIS = 3_000;

    private static final String TOO_LATE = "took longer than " + LIMIT_MILLIS / 1000 + " s";
    private static final long PAUSE_MILLIS = 100;

    /**
     * The request comes in a variable, because all users of the machine can read a command line.
     */
    private static final String FETCH_STATUS =
"""
exec 3<>/dev/tcp/$0/$1 && printf %s "$REQUEST" >&3 && read -r _ status _ <&3 &&
echo "status $status" >&2 && [[ $status = 200* ]]\
""";

    private static final String FETCH_TEXT =
            " && while read -r line <&3 && [[ $line = *:* ]]; do :; done && cat <&3";

    private final Placeholders question;
    private final @Nullable Pattern leading;
    private final Map<String, String> headers;
    private List<String> launcher = List.of();
    private volatile ClientHost host = ClientHost.MACHINE;

    /** For each node that is reached only through published ports, where its ports are. */
    private final Map<String, Map<Integer, InetSocketAddress>> published = new HashMap<>();

    private final CountedTerms terms = new CountedTerms();

    /** The newest question to each node. Its answer may still be pending. */
    private final Map<String, CompletableFuture<Answer>> asked = new HashMap<>();

    private final Map<String, Answer> answers = new TreeMap<>();

    /**
     * What is known about a node.
     *
     * @param role "leader", "follower", or "" if unknown
     * @param term grows with each new leader, like a term in Raft. So the lab can recognize a
     *     replaced leader that still claims to lead
     * @param words what the URL or the command answered, for the user
     */
    record Answer(String role, long term, String words, long atNanos) {
        boolean leads() {
            return role.equals("leader");
        }
    }

    /**
     * @param headers for each request to a URL
     * @throws IOException if the question is an invalid URL
     */
    LeaderQuestion(String question, Map<String, String> headers) throws IOException {
        this.headers = headers;
        String[] parts =
                new Placeholders(question).isUrl()
                        ? question.strip().split("\\s+", 2)
                        : new String[] {question};
        this.question = new Placeholders(parts[0]);
        try {
            this.leading = parts.length == 1 ? null : Pattern.compile(parts[1]);
        } catch (PatternSyntaxException e) {
            throw new IOException(
                    "'"
                            + parts[1]
                            + "' after the URL of --leader is not a regular expression ("
                            + e.getDescription()
                            + "); correct it",
                    e);
        }
        if (this.question.isUrl()) {
            try {
                var _ =
                        request(
                                this.question.filled(
                                        new InetSocketAddress(InetAddress.getLoopbackAddress(), 1),
                                        null));
            } catch (IllegalArgumentException e) {
                throw new IOException(
                        "invalid URL '"
                                + question
                                + "' for --leader: the only placeholders are {host} and {address},"
                                + " for example http://{address}/leader",
                        e);
            }
        }
    }

    /** Returns the ports of a node that the question names. */
    Set<Integer> ports() {
        return question.ports();
    }

    /**
     * From now on, reaches a node through these addresses, by the node's port.
     *
     * @throws IOException if the question does not say which port it needs
     */
    synchronized void published(String node, Map<Integer, InetSocketAddress> ports)
            throws IOException {
        if (!question.namesItsPorts()) {
            throw new IOException(
                    "this machine cannot reach the addresses of containers, so --leader must name"
                        + " the port that it asks; write {host}:PORT, or {host} and --port PORT");
        }
        published.put(node, ports);
    }

    /**
     * Waits until some node is the leader. Each node is asked at least once.
     *
     * @throws IOException if no node says in time that it is the leader
     */
    void awaitLeader(Map<String, InetSocketAddress> nodes, long timeoutMillis)
            throws IOException, InterruptedException {
        long deadline = host.timeline().nanoTime() + timeoutMillis * 1_000_000;
        HttpClient http = HttpClient.newHttpClient();
        try {
            do {
                List<CompletableFuture<Answer>> all = new ArrayList<>();
                nodes.forEach((node, address) -> all.add(ask(http, node, address, LIMIT_MILLIS)));
                if (all.stream().map(host.timeline()::join).anyMatch(Answer::leads)) {
                    return;
                }
                host.timeline().sleep(PAUSE_MILLIS);
            } while (host.timeline().nanoTime() < deadline);
        } finally {
            http.shutdownNow();
        }
        List<String> last = new ArrayList<>();
        synchronized (this) {
            answers.forEach((node, answer) -> last.add(node + ": " + answer.words));
        }
        throw new IOException(
                "the cluster answers clients, but --leader finds no leader; the last answers were: "
                        + String.join("; ", last));
    }

    /**
     * Returns the node's answer. If none arrives within {@code patienceMillis}, returns the
     * previous answer, so that a slow command works too. The role is unknown after an error, or if
     * there is no recent answer.
     */
    synchronized CompletableFuture<Answer> ask(
            HttpClient http, String node, InetSocketAddress address, long patienceMillis) {
        Answer before = answers.get(node);
        if (before == null
                || host.timeline().nanoTime() - before.atNanos > LIMIT_MILLIS * 1_000_000) {
            before = unknown("no answer yet");
        }
        CompletableFuture<Answer> newest = asked.get(node);
        if (newest == null || newest.isDone()) {
            String filled = question.filled(address, published.get(node));
            newest =
                    (!question.isUrl()
                                    ? run(List.of("/bin/sh", "-c", filled), null)
                                    : launcher.isEmpty() && host.equals(ClientHost.MACHINE)
                                            ? fetch(http, request(filled))
                                            : fetchInside(URI.create(filled)))
                            .exceptionally(failure -> unknown(words(failure)))
                            .thenApply(answer -> keep(node, answer));
            asked.put(node, newest);
        }
        return host.timeline()
                .orElse(newest.copy(), before, patienceMillis)
                .thenApply(answer -> inNewestTerm(node, answer));
    }

    private synchronized Answer keep(String node, Answer answer) {
        terms.see(node, answer.role);
        long term = terms.of(node, answer.leads());
        Answer kept = new Answer(answer.role, term, answer.words, host.timeline().nanoTime());
        answers.put(node, kept);
        return kept;
    }

    /** Gives the newest leader's term to a node that does not claim to lead. */
    private synchronized Answer inNewestTerm(String node, Answer answer) {
        return answer.leads()
                ? answer
                : new Answer(answer.role, terms.of(node, false), answer.words, answer.atNanos);
    }

    private static Answer unknown(String words) {
        return new Answer("", 0, words, 0);
    }

    private static String words(Throwable failure) {
        Throwable cause =
                failure instanceof CompletionException wrapper && wrapper.getCause() != null
                        ? wrapper.getCause()
                        : failure;
        return cause instanceof HttpTimeoutException ? TOO_LATE : cause.toString();
    }

    private static Answer answer(boolean leads, String words) {
        return new Answer(leads ? "leader" : "follower", 0, words, 0);
    }

    private HttpRequest request(String url) {
        HttpRequest.Builder request =
                HttpRequest.newBuilder(URI.create(url)).timeout(Duration.ofMillis(LIMIT_MILLIS));
        headers.forEach(request::header);
        return request.build();
    }

    private CompletableFuture<Answer> fetch(HttpClient http, HttpRequest request) {
        return http.sendAsync(request, HttpResponse.BodyHandlers.ofString())
                .thenApply(got ->
                        withText(
                                answer(got.statusCode() == 200, "status " + got.statusCode()),
                                got.body()));
    }

    /** Applies the pattern to the text of a successful answer. */
    private Answer withText(Answer byStatus, String text) {
        return leading == null || !byStatus.leads() || leading.matcher(text).find()
                ? byStatus
                : answer(false, "its text does not match " + leading);
    }

    /** Asks a URL through bash, because the lab itself is not in the clients' network. */
    private CompletableFuture<Answer> fetchInside(URI url) {
        StringBuilder head =
                new StringBuilder("GET ")
                        .append(url.getRawPath().isEmpty() ? "/" : url.getRawPath())
                        .append(url.getRawQuery() == null ? "" : "?" + url.getRawQuery())
                        .append(" HTTP/1.0\r\nHost: ")
                        .append(url.getHost())
                        .append("\r\n");
        headers.forEach(
                (name, value) -> head.append(name).append(": ").append(value).append("\r\n"));
        return run(
                List.of(
                        "bash",
                        "-c",
                        leading == null ? FETCH_STATUS : FETCH_STATUS + FETCH_TEXT,
                        url.getHost(),
                        Integer.toString(url.getPort() < 0 ? 80 : url.getPort())),
                head + "\r\n");
    }

    /** From now on, asks through a command that enters the clients' network. */
    synchronized void runInside(List<String> command, ClientHost where) {
        host = where;
        launcher = command;
    }

    /**
     * @param request what the command sends, or null if it is the user's command
     */
    private CompletableFuture<Answer> run(List<String> command, @Nullable String request) {
        try {
            ProcessBuilder builder =
                    new ProcessBuilder(Stream.concat(launcher.stream(), command.stream()).toList())
                            .redirectInput(Path.of("/dev/null").toFile());
            if (request == null) {
                builder.redirectOutput(ProcessBuilder.Redirect.DISCARD);
            } else {
                builder.environment().put("REQUEST", request);
            }
            Process process = host.startBriefly(builder);
            CompletableFuture<String> text =
                    leading == null
                            ? CompletableFuture.completedFuture("")
                            : CompletableFuture.supplyAsync(
                                    () -> text(process.getInputStream()),
                                    work -> host.timeline().startThread("leader-text", work));
            CompletableFuture<Answer> answer =
                    process.onExit()
                            .thenApply(ended ->
                                    answer(
                                            ended.exitValue() == 0,
                                            "exit status " + ended.exitValue() + lastLine(ended)))
                            .thenCombine(text, this::withText);
            return host.timeline()
                    .orElse(answer, unknown(TOO_LATE), LIMIT_MILLIS)
                    .whenComplete((leads, failure) -> end(process));
        } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** Returns the last line on standard error of a process that has ended. */
    private static String lastLine(Process ended) {
        String said = text(ended.getErrorStream()).strip();
        return said.isEmpty() ? "" : ", " + said.substring(said.lastIndexOf('\n') + 1);
    }

    private static String text(InputStream stream) {
        try {
            return new String(stream.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void end(Process process) {
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly();
    }
}
