package raft.harness.subject;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Fills in the placeholders of one option, such as "--id {index} --peers {peers}". docs/sockets.md
 * lists them and their limits.
 */
final class Template {
    /** Characters of an option for one node. Linux passes at most 128 KiB in one argument. */
    private static final int LENGTH_MAX = 100_000;

    /** Lists inside each other. Each multiplies the length by the number of nodes. */
    private static final int DEPTH_MAX = 4;

    private static final int SUM_LENGTH_MAX = 100;
    private static final int SHOWN_MAX = 40;

    /** The beginning of a list, up to its own text for each node. */
    private static final Pattern LIST = Pattern.compile("(all|peers)(?:([^:\\w]*+):|\\z)");

    /** Possessive, because Java matches other repeated groups by recursion. */
    private static final Pattern SUM = Pattern.compile("(?![0-9]++\\z)\\w++(?:[-+*]\\w++)*+");

    private static final Pattern FILE = Pattern.compile("file:([^{}]++)");
    private static final Pattern FILE_IN_TEXT = Pattern.compile("(?<!\\$)\\{" + FILE + "}");

    /** In a file, other words in braces belong to the file's own language. */
    private static final Pattern OWN_WORD =
            Pattern.compile("\\b(index|number|count|port|name|host|data)\\b");

    private static final String USUAL_ITEM = "127.0.0.1:{port}";
    private static final String KNOWN =
            "{index}, {number}, {name}, {port}, {host}, {data}, {count}, {all}, {peers},"
                    + " {file:NAME}, or a sum such as {7000+index}";

    /**
     * What the placeholders mean.
     *
     * @param port the template of the port for clients
     * @param hosts the address of each node
     * @param files where a node finds its copy of each file that {@code {file:NAME}} may name
     */
    record Cluster(
            List<String> names,
            List<String> hosts,
            String port,
            String dataFolder,
            Map<String, String> files) {}

    /** A text, and for each of its opening braces the position of the closing one, or -1. */
    private record Text(String characters, int[] closing) {
        static Text of(String characters) {
            int[] closing = new int[characters.length()];
            Arrays.fill(closing, -1);
            Deque<Integer> open = new ArrayDeque<>();
            for (int i = 0; i < characters.length(); i++) {
                if (characters.charAt(i) == '{') {
                    open.push(i);
                } else if (characters.charAt(i) == '}' && !open.isEmpty()) {
                    closing[open.pop()] = i;
                }
            }
            return new Text(characters, closing);
        }

        Matcher matcher(Pattern pattern, int from, int to) {
            return pattern.matcher(characters).region(from, to);
        }
    }

    private record Use(String placeholder, int index) {}

    private final Cluster cluster;
    private final String option;
    private final boolean isFile;
    private final Map<Integer, Integer> ports = new HashMap<>();

    /** Nested lists ask for the same values many times. */
    private final Map<Use, String> values = new HashMap<>();

    /** Characters that each node has got so far, because an option may be repeated. */
    private final int[] lengths;

    /**
     * @param option names the text in messages
     */
    Template(Cluster cluster, String option) {
        this(cluster, option, false);
    }

    /** Returns the template for the text of a configuration file. */
    static Template ofFile(Cluster cluster, String name) {
        return new Template(cluster, name, true);
    }

    /** Returns the names in the placeholders {@code {file:NAME}} of a text. */
    static Stream<String> files(String text) {
        return FILE_IN_TEXT.matcher(text).results().map(found -> found.group(1));
    }

    private Template(Cluster cluster, String option, boolean isFile) {
        this.isFile = isFile;
        this.cluster = cluster;
        this.option = option;
        this.lengths = new int[cluster.names.size()];
    }

    /**
     * Returns the port for clients of a node.
     *
     * @throws PlaceholderException if it is not a port
     */
    int port(int index) {
        return ports.computeIfAbsent(index, this::computedPort);
    }

    private int computedPort(int index) {
        String port =
                cluster.port.contains("port")
                                || cluster.port.contains("{all")
                                || cluster.port.contains("{peers")
                        ? cluster.port
                        : new Template(cluster, "--port").filled(cluster.port, index);
        if (!port.matches("[1-9][0-9]{0,4}") || Integer.parseInt(port) > 65_535) {
            throw new PlaceholderException(
                    "--port gives '"
                            + shown(port)
                            + "' for "
                            + cluster.names.get(index)
                            + "; it must give a number from 1 to 65535, for example"
                            + " '{7000+index}'");
        }
        return Integer.parseInt(port);
    }

    /**
     * Fills in a node. Braces that belong to the shell or to JSON stay as they are.
     *
     * @throws PlaceholderException also if all texts for this node together are too long
     */
    String filled(String text, int index) {
        if (text.length() > LENGTH_MAX) {
            throw mistake(
                    "has more than %,d characters; move the long part into a file", LENGTH_MAX);
        }
        Filling filling = new Filling(LENGTH_MAX - lengths[index]);
        filling.text(Text.of(text), 0, text.length(), index, 0);
        lengths[index] += filling.result.length();
        return filling.result.toString();
    }

    /** One result as it grows. It stops at the limit, so the limit also bounds the time. */
    private final class Filling {
        private final StringBuilder result = new StringBuilder();
        private final int room;

        Filling(int room) {
            this.room = room;
        }

        /**
         * @param depth the number of lists around this part of the text
         */
        void text(Text text, int from, int to, int index, int depth) {
            String characters = text.characters;
            for (int i = from; i < to; i++) {
                int end = i > from && characters.charAt(i - 1) == '$' ? -1 : text.closing[i];
                if (end >= 0 && placeholder(text, i + 1, end, index, depth)) {
                    i = end;
                } else {
                    add(characters.substring(i, i + 1));
                }
            }
        }

        /** Returns false, and adds nothing, if the text between two braces is no placeholder. */
        private boolean placeholder(Text text, int from, int to, int index, int depth) {
            Matcher list = text.matcher(LIST, from, to);
            if (list.lookingAt()) {
                list(text, list, index, depth + 1);
                return true;
            }
            Matcher file = text.matcher(FILE, from, to);
            if (file.matches() && cluster.files.containsKey(file.group(1))) {
                add(cluster.files.get(file.group(1)));
                return true;
            }
            if (text.matcher(SUM, from, to).matches()
                    && (!isFile || text.matcher(OWN_WORD, from, to).find())) {
                Use use = new Use(text.characters.substring(from, to), index);
                add(values.computeIfAbsent(use, Template.this::value));
                return true;
            }
            return false;
        }

        private void list(Text text, Matcher list, int index, int depth) {
            if (depth > DEPTH_MAX) {
                throw mistake(
                        "has more than %d lists such as {all:…} inside each other; use fewer",
                        DEPTH_MAX);
            }
            String separator = list.group(2);
            Text item = separator == null ? Text.of(USUAL_ITEM) : text;
            int from = separator == null ? 0 : list.end();
            int to = separator == null ? USUAL_ITEM.length() : list.regionEnd();
            String before = "";
            for (int other = 0; other < cluster.names.size(); other++) {
                if (other != index || list.group(1).equals("all")) {
                    add(before);
                    text(item, from, to, other, depth);
                    before = separator == null || separator.isEmpty() ? "," : separator;
                }
            }
        }

        private void add(String part) {
            if (result.length() + part.length() > room) {
                throw mistake(
                        "gives a node more than %,d characters when its placeholders are filled"
                                + " in; use fewer lists, or move the long part into a file",
                        LENGTH_MAX);
            }
            result.append(part);
        }
    }

    private String value(Use use) {
        return switch (use.placeholder) {
            case "name" -> cluster.names.get(use.index);
            case "host" -> cluster.hosts.get(use.index);
            case "data" -> cluster.dataFolder;
            default -> Long.toString(sum(use.placeholder, use.index));
        };
    }

    private long sum(String sum, int index) {
        if (sum.length() > SUM_LENGTH_MAX) {
            throw mistake(
                    "has the placeholder {%s} of more than %d characters; shorten it",
                    shown(sum), SUM_LENGTH_MAX);
        }
        try {
            long total = 0;
            for (String term : sum.split("(?=[-+])", -1)) {
                long product = term.startsWith("-") ? -1 : 1;
                for (String factor : term.replaceFirst("^[-+]", "").split("\\*", -1)) {
                    product = Math.multiplyExact(product, factor(factor, sum, index));
                }
                total = Math.addExact(total, product);
            }
            return total;
        } catch (ArithmeticException | NumberFormatException e) {
            throw mistake(
                    "has the placeholder {%s}, which does not fit into 64 bits; use smaller"
                            + " numbers",
                    shown(sum));
        }
    }

    private long factor(String factor, String sum, int index) {
        return switch (factor) {
            case "index" -> index;
            case "number" -> index + 1L;
            case "count" -> cluster.names.size();
            case "port" -> port(index);
            default -> {
                if (!factor.matches("[0-9]+")) {
                    throw mistake("has the unknown placeholder {%s}; use %s", shown(sum), KNOWN);
                }
                yield Long.parseLong(factor);
            }
        };
    }

    @SuppressWarnings("AnnotateFormatMethod") // The harness has no annotations of Error Prone.
    private PlaceholderException mistake(String format, Object... parts) {
        return new PlaceholderException(option + " " + String.format(Locale.ROOT, format, parts));
    }

    private static String shown(String text) {
        return text.length() <= SHOWN_MAX ? text : text.substring(0, SHOWN_MAX) + "…";
    }
}
