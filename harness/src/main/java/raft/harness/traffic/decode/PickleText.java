package raft.harness.traffic.decode;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the escaped strings of pickle's protocol 0. */
final class PickleText {
    private static final Pattern UNICODE =
            Pattern.compile("\\\\(?:u(\\p{XDigit}{4})|U(\\p{XDigit}{8}))");
    private static final Pattern ESCAPE = Pattern.compile("\\\\(?:x(\\p{XDigit}{2})|.)");

    private PickleText() {}

    static String unicode(String line) {
        return UNICODE.matcher(line).replaceAll(escape -> character(escape.group().substring(2)));
    }

    /** Reads a byte string of Python 2. */
    static byte[] quoted(String line) {
        Unreadable.unless(line.startsWith("'") || line.startsWith("\""), "a pickle is malformed");
        Matcher escapes = ESCAPE.matcher(line.substring(1, line.length() - 1));
        String text =
                escapes.replaceAll(escape ->
                        escape.group(1) != null
                                ? character(escape.group(1))
                                : Matcher.quoteReplacement(escape.group().translateEscapes()));
        return text.getBytes(ISO_8859_1);
    }

    private static String character(String hex) {
        return Matcher.quoteReplacement(Character.toString(Integer.parseInt(hex, 16)));
    }
}
