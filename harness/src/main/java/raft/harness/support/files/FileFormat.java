package raft.harness.support.files;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The formats of the lab's files, each with its newest version. Histories have their version in the
 * checker's {@code HistoryHeader}.
 *
 * <p>A JSON file has its version in the field {@value #FIELD}. A file without this field has
 * version 0. Raise a version if an older lab would misread the new file.
 */
public enum FileFormat {
    TEST(1),
    RESULTS(1),
    PLAN(12),
    SCENARIO(7),
    SESSION(2),
    SCRIPT(1),
    OPTIONS(1),
    PLANTED_BUG(1),
    COVERAGE(1),
    STATUS_LINES(1),
    CLOCK_LINES(1),
    OUTPUT_LINES(1),
    TRANSITION_LINES(2),
    MESSAGE_LINES(1),
    ANSWER_LINES(1),
    FAULT_LINES(1),
    LINK_LINES(1),
    FILE_CHANGE_LINES(2),
    EXPERIMENT_LINES(2),
    PROGRAM(2),
    NIGHT(2),
    NIGHT_SUMMARY(1),
    NIGHT_LINES(1),
    SEARCH(1),
    SEARCH_LINES(1),
    FINDING_LINES(1),
    KEPT_FINDING(2),
    OUTLINE_POSITION(2),
    TRIAL_LINES(1),
    SHRUNK_LINES(1);

    public static final String FIELD = "schema";

    private final int version;

    FileFormat(int version) {
        this.version = version;
    }

    public int version() {
        return version;
    }

    /** Returns the version of a document, or of a line in a file of JSON lines. */
    public static long of(JsonNode document) {
        return document.path(FIELD).asLong(0);
    }

    /** Returns {@code content} as a JSON object whose first field is the version. */
    public ObjectNode stamped(Object content) {
        ObjectNode fields = JsonMapper.shared().valueToTree(content);
        return JsonMapper.shared().createObjectNode().put(FIELD, version).setAll(fields);
    }

    /** Adds the version to the text of a JSON object that has at least one field. */
    public String stampedLine(String object) {
        return "{\"" + FIELD + "\":" + version + "," + object.substring(1);
    }

    /** Returns the first line of a script or of a file of options. */
    public String comment() {
        return commentStart() + version;
    }

    private String commentStart() {
        return "# raft " + name().toLowerCase(Locale.ROOT) + ", schema ";
    }

    /**
     * Returns the document.
     *
     * @throws NewerFormatException if this lab does not know its version
     */
    public JsonNode known(JsonNode document, Path file) {
        require(of(document), file);
        return document;
    }

    /**
     * @throws NewerFormatException if a script's first line names a version that this lab does not
     *     know
     */
    public void requireKnownComment(String firstLine, Path file) {
        Matcher named =
                Pattern.compile(commentStart() + "([0-9]{1,18})").matcher(firstLine.strip());
        if (named.matches()) {
            require(Long.parseLong(named.group(1)), file);
        }
    }

    private void require(long found, Path file) {
        if (found > version) {
            throw new NewerFormatException(file, found, version);
        }
    }

    /** Adds a line to a file of JSON lines. */
    public void append(Path file, Object content) throws IOException {
        FileTools.writeText(
                file,
                stamped(content) + "\n",
                StandardOpenOption.CREATE,
                StandardOpenOption.APPEND);
    }

    /** Returns the lines of such a file, up to the first that cannot be read. */
    public <T> List<T> readLines(Path file, Class<T> type) {
        return readLines(file, type, Map.of());
    }

    /**
     * @param added the fields that older versions lack, with the value that they meant
     */
    public <T> List<T> readLines(Path file, Class<T> type, Map<String, String> added) {
        ObjectReader reader =
                JsonMapper.shared()
                        .readerFor(type)
                        .with(DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES);
        List<T> all = new ArrayList<>();
        try (BufferedReader lines = Files.newBufferedReader(file)) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                if (!(known(reader.readTree(line), file) instanceof ObjectNode fields)) {
                    break;
                }
                added.forEach((name, value) -> fields.putIfAbsent(name, fields.stringNode(value)));
                all.add(reader.readValue(fields));
            }
        } catch (IOException | JacksonException | NewerFormatException e) {
            // Older runs lack the file, and a lab that is killed leaves half a line.
        }
        return all;
    }
}
