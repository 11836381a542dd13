package raft.harness.explain.report;

import raft.harness.faults.ActiveFault;
import raft.harness.faults.FaultEffect;
import raft.harness.support.files.FileFormat;
import raft.harness.support.files.NewerFormatException;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/** The file with the nodes and links that each fault of a run affects, one line for each fault. */
public final class FaultFile {
    private static final ObjectReader READER =
            JsonMapper.shared()
                    .readerFor(Line.class)
                    .with(DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES);

    /**
     * @param fault its key in the history
     */
    private record Line(String fault, FaultEffect effect) {}

    private FaultFile() {}

    /** Call this before the history gets the fault, because another process may follow the run. */
    public static void append(Path runFolder, ActiveFault fault) throws IOException {
        Line line =
                new Line(
                        ActiveFault.name(fault.kind(), fault.id()), FaultEffect.of(fault.action()));
        FileFormat.FAULT_LINES.append(runFolder.resolve(SavedRun.FAULTS), line);
    }

    /** Returns the effects by the faults' keys, up to the first line that cannot be read. */
    public static Map<String, FaultEffect> read(Path runFolder) {
        Path file = runFolder.resolve(SavedRun.FAULTS);
        Map<String, FaultEffect> effects = new HashMap<>();
        try {
            for (String text : Files.readAllLines(file)) {
                JsonNode json = FileFormat.FAULT_LINES.known(READER.readTree(text), file);
                // Older runs lack this field.
                if (json.path("effect") instanceof ObjectNode effect && !effect.has("skew")) {
                    effect.putNull("skew");
                }
                Line line = READER.readValue(json);
                if (line != null) {
                    effects.put(line.fault, line.effect);
                }
            }
        } catch (IOException | JacksonException | NewerFormatException e) {
            // The other faults still have their words, as those of an older run do.
        }
        return effects;
    }
}
