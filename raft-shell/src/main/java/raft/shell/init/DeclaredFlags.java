package raft.shell.init;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Guesses a node's arguments from the names of the flags in its source. */
final class DeclaredFlags {
    /** A flag of Go's package flag, or a long option in any language. */
    private static final Pattern FLAG =
            Pattern.compile(
                    "(?:flag\\.\\w+\\((?:&[\\w.]+, *)?\"|[\"']--)([A-Za-z][\\w-]*)(=?)[\"']");

    /** The value for each kind of name. The first match counts. */
    private static final List<Map.Entry<String, String>> VALUES =
            List.of(
                    Map.entry("(node|server|raft)?id", "{number}"),
                    Map.entry("index|me", "{index}"),
                    Map.entry("(node)?name", "{name}"),
                    Map.entry("(raft|peer)port", "{port+100}"),
                    Map.entry("(raft|peer|r)(addr|address|bind)|raft", "127.0.0.1:{port+100}"),
                    Map.entry("(http|client|api)?port", "{port}"),
                    Map.entry(
                            "(http|client|api|listen|h)?addr(ess)?|listen|http",
                            "127.0.0.1:{port}"),
                    Map.entry("peers", "{peers}"),
                    Map.entry("cluster|members", "{all}"),
                    Map.entry("data|(data|raft|storage)?dir", "{data}/"));

    /** If such a flag exists, a plain "port" is that for the peers. */
    private static final String FOR_CLIENTS = "(http|client|api).*";

    private DeclaredFlags() {}

    static String arguments(String source) {
        Map<String, String> flags = new LinkedHashMap<>();
        for (Matcher flag = FLAG.matcher(source); flag.find(); ) {
            String name = flag.group(1).toLowerCase(Locale.ROOT).replaceAll("[-_]", "");
            String written = "--" + flag.group(1) + (flag.group(2).isEmpty() ? " " : "=");
            VALUES.stream()
                    .filter(kind -> name.matches(kind.getKey()))
                    .findFirst()
                    .ifPresent(kind -> flags.putIfAbsent(name, written + kind.getValue()));
        }
        if (flags.keySet().stream().anyMatch(name -> name.matches(FOR_CLIENTS))) {
            flags.replaceAll((name, text) ->
                    name.matches(FOR_CLIENTS) ? text : text.replace("{port}", "{port+100}"));
        }
        String arguments = flags.isEmpty() ? "{index}" : String.join(" ", flags.values());
        return arguments.contains("{port+100}")
                ? arguments.replaceAll("\\{(peers|all)}", "{$1:127.0.0.1:{port+100}}")
                : arguments;
    }
}
