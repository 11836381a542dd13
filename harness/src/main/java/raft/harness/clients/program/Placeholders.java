package raft.harness.clients.program;

import org.jspecify.annotations.Nullable;

import java.net.InetSocketAddress;
import java.util.Map;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A URL or command in which {@code {address}} stands for a node's host and client port, and {@code
 * {host}} for its host alone.
 *
 * <p>If the node is reached only through published ports, its host is this machine. So the ports
 * that the text names must be replaced too, or the question would go to the user's own programs.
 */
final class Placeholders {
    private static final String NUMBER = "([1-9]\\d{0,4})\\b";
    private static final Pattern HOST_ALONE = Pattern.compile("\\{host}(?!:" + NUMBER + ")");
    private static final Pattern AFTER_HOST = Pattern.compile("(\\{host}:)" + NUMBER);

    /** Also the port in "-p 6379", "--port=5432", "PGPORT=5432" and "nc {host} 2181". */
    private static final Pattern ANYWHERE =
            Pattern.compile("(?i)(\\{host}[:/]|\\{host} +|(?<!\\S)-p *|port(?:=| +))" + NUMBER);

    /** An HTTP address without a port. */
    private static final Pattern USUAL_PORT = Pattern.compile("http(s?)://\\{host}(?!:)");

    private static final int PORT_MAX = 65_535;

    private final String given;

    /** The same text, but all HTTP addresses name their port. */
    private final String explicit;

    private final Pattern port;

    Placeholders(String text) {
        this.given = text;
        this.explicit =
                USUAL_PORT
                        .matcher(text)
                        .replaceAll(url -> url.group() + (url.group(1).isEmpty() ? ":80" : ":443"));
        this.port = HOST_ALONE.matcher(explicit).find() ? ANYWHERE : AFTER_HOST;
    }

    boolean isUrl() {
        return given.matches("https?://.*");
    }

    /** Returns the node's ports that the text names. */
    Set<Integer> ports() {
        return port.matcher(explicit)
                .results()
                .map(Placeholders::number)
                .filter(number -> number <= PORT_MAX)
                .collect(Collectors.toSet());
    }

    /** Whether the text says, for each use of {@code {host}}, which port it asks. */
    boolean namesItsPorts() {
        return port.matcher(explicit).results().count()
                >= Pattern.compile("\\{host}").matcher(explicit).results().count();
    }

    /**
     * Fills in a node.
     *
     * @param client where the node's client port is reached
     * @param published where its other ports are reached, or null if that is the same host
     */
    String filled(InetSocketAddress client, @Nullable Map<Integer, InetSocketAddress> published) {
        String text =
                published == null
                        ? given
                        : port.matcher(explicit)
                                .replaceAll(found -> {
                                    InetSocketAddress there = published.get(number(found));
                                    return there == null ? "$0" : "$1" + there.getPort();
                                });
        String host = client.getAddress().getHostAddress();
        return text.replace("{address}", host + ":" + client.getPort()).replace("{host}", host);
    }

    private static int number(MatchResult found) {
        return Integer.parseInt(found.group(2));
    }
}
