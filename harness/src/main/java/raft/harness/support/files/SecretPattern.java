package raft.harness.support.files;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds one secret, even if it is cut off or has the escapes of JSON, Python, URLs, HTML or
 * Compose.
 *
 * <p>The files of nodes need not be UTF-8, so each character of a text stands for one byte.
 */
final class SecretPattern {
    /** A shorter start of a secret may be an ordinary word, and counts only before a cut. */
    private static final int PREFIX_MIN = 12;

    private static final int FRAGMENT_MIN = 4;
    private static final String ELLIPSIS = bytesOf("…");

    /** Escapes double these two characters, so a run of them counts as one. */
    private static final Pattern CHARACTER = Pattern.compile("(?s)\\\\+|\\$+|.");

    private final String literal;
    private final List<Pattern> characters;

    /** How many characters of the secret a text has from some position on, and where they end. */
    private record Match(int count, int end) {}

    SecretPattern(String secret) {
        literal = bytesOf(secret);
        characters =
                CHARACTER.matcher(secret).results().map(one -> spellings(one.group())).toList();
    }

    private static String bytesOf(String text) {
        return new String(text.getBytes(UTF_8), ISO_8859_1);
    }

    private static Pattern spellings(String character) {
        if (character.matches("[A-Za-z0-9]")) {
            return Pattern.compile(character);
        }
        byte[] bytes = character.getBytes(UTF_8);
        StringBuilder unicode = new StringBuilder();
        character.chars().forEach(unit -> unicode.append("\\\\+u%04x".formatted(unit)));
        String hex = HexFormat.of().withPrefix("(?:%|\\\\+x)").formatHex(bytes);
        String plain =
                switch (character.charAt(0)) {
                    case '\\' -> "\\\\+";
                    case '$' -> "\\\\*\\$+";
                    case ' ' -> "[ +]";
                    case '\n', '\r', '\t' -> "\\s|\\\\+[nrt]";
                    default -> "\\\\*" + Pattern.quote(bytesOf(character));
                };
        String entity = "&(?:amp|lt|gt|quot|apos|#x?\\p{XDigit}+);";
        return Pattern.compile(
                String.join("|", unicode, hex, entity, plain), Pattern.CASE_INSENSITIVE);
    }

    /** Overwrites each place of the secret in {@code bytes}, which is a copy of the text. */
    void mask(String text, byte[] bytes) {
        char first = literal.charAt(0);
        boolean mayBeEscaped = first > 'z' || !Character.isLetterOrDigit(first);
        for (int at = 0; at < text.length(); at++) {
            char here = text.charAt(at);
            if (here == first || (mayBeEscaped && "\\%&".indexOf(here) >= 0)) {
                maskAt(text, at, bytes);
            }
        }
        // A client keeps only the end of a long answer.
        for (int from = 1; from <= literal.length() - FRAGMENT_MIN; from++) {
            if (text.regionMatches(0, literal, from, literal.length() - from)) {
                overwrite(text, 0, literal.length() - from, bytes);
            }
        }
    }

    /** As {@link #mask}, for one position. */
    void maskAt(String text, int start, byte[] bytes) {
        Match match = matchAt(text, start);
        if (match.count >= Math.min(PREFIX_MIN, characters.size())
                || (match.count >= FRAGMENT_MIN && isCut(text, start, match.end))) {
            overwrite(text, start, match.end, bytes);
        }
        // The secret itself may look like an escape.
        if (text.startsWith(literal, start)) {
            overwrite(text, start, start + literal.length(), bytes);
        }
    }

    private Match matchAt(String text, int start) {
        int count = 0;
        int end = start;
        for (Pattern character : characters) {
            Matcher next = character.matcher(text).region(end, text.length());
            if (!next.lookingAt()) {
                break;
            }
            count++;
            end = next.end();
        }
        return new Match(count, end);
    }

    private static boolean isCut(String text, int start, int end) {
        // A whole string of JSON may be a word of the lab's own, such as "term".
        boolean endsLongerString =
                text.startsWith("\"", end)
                        && start > 0
                        && " =:".indexOf(text.charAt(start - 1)) >= 0;
        return end == text.length() || text.startsWith(ELLIPSIS, end) || endsLongerString;
    }

    private static void overwrite(String text, int start, int end, byte[] bytes) {
        // A number must stay a number, because it may be a part of JSON.
        boolean isNumber = text.substring(start, end).matches("[0-9]+");
        Arrays.fill(bytes, start, end, (byte) (isNumber ? '1' : '*'));
    }
}
