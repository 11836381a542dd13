package raft.shell.init;

import com.google.common.collect.Iterables;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Guesses which of a node's ports is the one for clients. */
final class ClientPort {
    /** A port, after the name of its flag, variable or field. */
    private static final Pattern PORT =
            Pattern.compile(
                    "(?<![\\w.-])(?:(?<name>(?!localhost|https?://)-*+[A-Za-z][\\w.-]*+)[\"']?[\\h:=(,]++[\"']?)?(?:\\w+://)?(?:[\\w.-]*+:)?(?<port>[1-9]\\d{3,4}|80)(?![\\w.])");

    private static final Pattern REQUEST =
            Pattern.compile(
                    "(?i)^(?!.*(metrics|--?(client|peer)[-_s])).*(curl|wget|\\bnc"
                            + " |telnet|cli\\b|ctl\\b|client|invoke-).*");
    private static final Pattern FOR_CLIENTS =
            Pattern.compile("(?i)client|http|api|rest|redis|resp|haddr|kv|serv|web");
    private static final Pattern FOR_OTHERS =
            Pattern.compile(
                    "(?i)raft(?!.?kv)|raddr|peer|cluster|join|member|internal|gossip|advertise|leader");
    private static final Pattern NO_SERVICE =
            Pattern.compile(
                    "(?i)metric|prom|pprof|debug|admin|time|ms$|interval|size|max|min|threshold|count|snap|elect|heart");

    /**
     * @param series the port of each node
     * @param origin what it comes from, for the user
     */
    record Guess(Series series, String origin) {}

    private static final String UNNAMED = "the ports of the nodes";

    private final Project project;

    /** The ports to which the README sends requests. */
    private final Set<String> requested;

    ClientPort(Project project) {
        this.project = project;
        this.requested =
                project.files("readme.*").stream()
                        .flatMap(file -> project.text(file).lines())
                        .filter(REQUEST.asMatchPredicate())
                        .flatMap(line -> ports(line).values().stream())
                        .collect(Collectors.toCollection(LinkedHashSet::new));
    }

    /**
     * @param occurrence tells ports with the same name apart
     */
    private record Place(String name, int occurrence) {}

    private static Map<Place, String> ports(String text) {
        Map<Place, String> ports = new LinkedHashMap<>();
        Map<String, Integer> counts = new HashMap<>();
        for (Matcher found = PORT.matcher(text); found.find(); ) {
            String name =
                    Objects.requireNonNullElse(found.group("name"), "")
                            .replaceAll("\\d|.*\\.(py|js|ts|jar)$", "");
            if (Integer.parseInt(found.group("port")) <= 65_535
                    && !NO_SERVICE.matcher(name).find()) {
                ports.put(
                        new Place(name, counts.merge(name, 1, Integer::sum)), found.group("port"));
            }
        }
        return ports;
    }

    /** Looks in the lines of the nodes, then in the files that they name. */
    Optional<Guess> of(List<StartLine> lines) {
        return among(lines.stream().map(ClientPort::settings).toList(), Map.of())
                .filter(guess -> guess.series.grows() || !guess.origin.equals(UNNAMED))
                .or(() ->
                        among(
                                        lines.stream()
                                                .map(line ->
                                                        namedFiles(line).stream()
                                                                .map(project::text)
                                                                .collect(Collectors.joining("\n")))
                                                .toList(),
                                        Map.of())
                                .filter(guess -> guess.series.grows()));
    }

    /** Returns the arguments, one in each line, without lists of members. */
    static String settings(StartLine line) {
        return line.arguments().stream()
                .filter(argument -> !argument.value().matches(".*[,;=].*"))
                .map(argument -> argument.name() + " " + argument.value())
                .collect(Collectors.joining("\n"));
    }

    List<String> namedFiles(StartLine line) {
        return line.arguments().reversed().stream()
                .map(argument -> Project.join(line.folder(), argument.value()))
                .filter(project::isFile)
                .toList();
    }

    /**
     * @param texts the settings of each node
     * @param published for the first node's container, the port of this machine for each of its own
     */
    Optional<Guess> among(List<String> texts, Map<String, String> published) {
        List<Map<Place, String>> ports = texts.stream().map(ClientPort::ports).toList();
        List<Guess> guesses = new ArrayList<>();
        for (Place place : ports.getLast().keySet()) {
            // The first node may use the default.
            int first = ports.getFirst().containsKey(place) ? 0 : 1;
            List<String> values =
                    ports.stream()
                            .skip(first)
                            .map(ofNode -> ofNode.getOrDefault(place, ""))
                            .toList();
            Series.of(values, first)
                    .ifPresent(series -> guesses.add(new Guess(series, place.name)));
        }
        return guesses.stream()
                .max(Comparator.comparingInt(guess -> rank(guess, published)))
                .map(best ->
                        new Guess(
                                best.series,
                                best.origin.isEmpty() ? UNNAMED : "the values of " + best.origin));
    }

    private int rank(Guess guess, Map<String, String> published) {
        String port = guess.series.at(0);
        return (requested.contains(published.getOrDefault(port, port)) ? 4 : 0)
                + (guess.series.grows() ? 5 : 0)
                + (published.containsKey(port) ? 5 : 0)
                + (FOR_CLIENTS.matcher(guess.origin).find() ? 2 : 0)
                - (FOR_OTHERS.matcher(guess.origin).find() ? 3 : 0);
    }

    /**
     * For nodes that compute their ports: assumes that they count up from one that is mentioned.
     */
    Optional<Guess> mentioned(List<String> files, String command) {
        Map<String, Collection<String>> mentions = new LinkedHashMap<>();
        mentions.put("a request in the README", requested);
        mentions.put("the list of members", ports(command).values());
        for (String file :
                Iterables.concat(files, project.files(".*(conf|cluster|settings).*|readme.*"))) {
            mentions.put(
                    file,
                    project.text(file)
                            .lines()
                            .filter(line ->
                                    line.matches(
                                            "(?i).*(port(?<!import)|addr|localhost|127\\.0\\.0).*"))
                            .flatMap(line -> ports(line).values().stream())
                            .toList());
        }
        return mentions.entrySet().stream()
                .filter(mention -> !mention.getValue().isEmpty())
                .findFirst()
                .map(mention -> {
                    long port = Long.parseLong(mention.getValue().iterator().next());
                    while (mention.getValue().contains(Long.toString(port - 1))) {
                        port--;
                    }
                    return new Guess(
                            new Series(List.of("", ""), List.of(port), List.of(1L)),
                            mention.getKey());
                });
    }
}
