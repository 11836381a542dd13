package raft.harness.support.files;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;

/** The secrets of one run. A client may add one after the start. Any thread may call it. */
public final class Secrets {
    /** A shorter word, such as "Bearer" or "1", is too common to be masked everywhere. */
    private static final int LENGTH_MIN = 8;

    private static final Pattern LETTER_AND_DIGIT = Pattern.compile("(?s)(?=.*[A-Za-z]).*[0-9].*");

    /** A variable's value, which is masked after its name however short it is. */
    private record Assignment(Pattern name, SecretPattern value) {}

    private final Map<String, SecretPattern> patterns = new ConcurrentHashMap<>();
    private final Map<String, Assignment> assignments = new ConcurrentHashMap<>();
    private final Set<String> tokens = ConcurrentHashMap.newKeySet();

    /** Adds a text, its words, and the tokens inside of these words. */
    public void add(String secret) {
        for (String word : secret.split("\\s+", -1)) {
            addWord(word);
        }
        for (String part : secret.split("[\\s=;:,\"']+", -1)) {
            if (LETTER_AND_DIGIT.matcher(part).matches()) {
                addWord(part);
            }
        }
        // A passphrase may have only short words.
        if (mask(secret).equals(secret)) {
            addWord(secret.strip());
        }
    }

    /** Adds the values of those variables that are secret. */
    public void addVariables(Map<String, String> environment) {
        environment.forEach(this::addVariable);
    }

    private void addVariable(String name, String value) {
        if (SecretVariables.isSecret(name, value)) {
            addWord(value);
            add(value);
            Pattern before = Pattern.compile(Pattern.quote(name) + "[\\\\\"' ]*[=:][\\\\\"' ]*");
            assignments.put(name + "=" + value, new Assignment(before, new SecretPattern(value)));
        }
    }

    private void addWord(String word) {
        if (word.length() < LENGTH_MIN) {
            return;
        }
        patterns.computeIfAbsent(word, SecretPattern::new);
        if (LETTER_AND_DIGIT.matcher(word).matches()) {
            tokens.add(word);
        }
        // The lab itself records binary fields in Base64, whose letters depend on the offset.
        for (int offset = 0; offset < 3; offset++) {
            byte[] shifted = (" ".repeat(offset) + word).getBytes(UTF_8);
            String encoded = Base64.getEncoder().encodeToString(shifted);
            String own = encoded.substring(Math.ceilDiv(4 * offset, 3), 4 * shifted.length / 3);
            patterns.computeIfAbsent(own, SecretPattern::new);
        }
    }

    public boolean isEmpty() {
        return patterns.isEmpty() && assignments.isEmpty();
    }

    /** Returns the secrets that are neither a number nor a plain word, the longest first. */
    public List<String> tokens() {
        return tokens.stream().sorted(Comparator.comparingInt(String::length).reversed()).toList();
    }

    /** Masks a text for people. That may hit other words too, so no judge may read the result. */
    public String mask(String text) {
        return isEmpty() ? text : new String(mask(text.getBytes(UTF_8)), UTF_8);
    }

    /** Returns a masked copy of the same length. */
    byte[] mask(byte[] bytes) {
        String text = new String(bytes, ISO_8859_1);
        byte[] masked = bytes.clone();
        patterns.values().forEach(pattern -> pattern.mask(text, masked));
        for (Assignment assignment : assignments.values()) {
            assignment
                    .name
                    .matcher(text)
                    .results()
                    .forEach(name -> assignment.value.maskAt(text, name.end(), masked));
        }
        return masked;
    }
}
