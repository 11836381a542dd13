package raft.node;

import org.jspecify.annotations.Nullable;

import raft.node.NodeConfig.BadSettingException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/**
 * The values that a user gave. An option wins over the environment, and the environment wins over
 * the file that {@code --config} names.
 */
final class Settings {
    private static final String CONFIG_OPTION = "--config";
    private static final String CONFIG_VARIABLE = "RAFT_CONFIG";
    private static final int USAGE_COLUMNS = 80;
    private static final int OPTION_COLUMNS = 31;

    private record Given(String value, String origin) {}

    private final Map<Setting, Given> given = new EnumMap<>(Setting.class);

    /**
     * Reads the settings, but does not check their values.
     *
     * @throws BadSettingException if an option is unknown or the file is not readable
     */
    Settings(Map<String, String> environment, List<String> options) throws BadSettingException {
        Map<Setting, Given> ofOptions = new EnumMap<>(Setting.class);
        String file = environment.getOrDefault(CONFIG_VARIABLE, "");
        for (int i = 0; i < options.size(); i++) {
            String option = options.get(i);
            if (option.equals("--print-config")) {
                continue;
            }
            int equals = option.indexOf('=');
            String name = equals < 0 ? option : option.substring(0, equals);
            Setting setting = name.startsWith("--") ? named(name.substring(2)) : null;
            if (setting == null && !name.equals(CONFIG_OPTION)) {
                throw new BadSettingException("unknown option " + name + ", see --help");
            }
            if (equals < 0 && i + 1 == options.size()) {
                throw new BadSettingException("option " + name + " needs a value");
            }
            String value = (equals < 0 ? options.get(++i) : option.substring(equals + 1)).strip();
            if (setting == null) {
                file = value;
            } else {
                ofOptions.put(setting, new Given(value, "option"));
            }
        }
        if (!file.isBlank()) {
            readFile(path(file.strip(), CONFIG_VARIABLE));
        }
        for (Setting setting : Setting.values()) {
            String value = environment.getOrDefault(setting.variable(), "").strip();
            if (!value.isEmpty()) {
                given.put(setting, new Given(value, "environment"));
            }
        }
        given.putAll(ofOptions);
    }

    private static @Nullable Setting named(String word) {
        for (Setting setting : Setting.values()) {
            if (setting.word().equals(word)) {
                return setting;
            }
        }
        return null;
    }

    private void readFile(Path file) throws BadSettingException {
        List<String> lines;
        try {
            lines = Files.readAllLines(file);
        } catch (IOException e) {
            throw new BadSettingException(
                    "cannot read the configuration "
                            + file
                            + ": "
                            + (e instanceof NoSuchFileException ? "there is no such file" : e));
        }
        for (int i = 0; i < lines.size(); i++) {
            String line = lines.get(i).strip();
            if (line.isEmpty() || line.startsWith("#")) {
                continue;
            }
            String place = file + ", line " + (i + 1);
            int equals = line.indexOf('=');
            if (equals < 0) {
                throw new BadSettingException(
                        place + " must have the form NAME = VALUE, not '" + line + "'");
            }
            String word = line.substring(0, equals).strip();
            Setting setting = named(word);
            if (setting == null) {
                throw new BadSettingException(place + ": unknown setting " + word);
            }
            if (given.put(setting, new Given(line.substring(equals + 1).strip(), "file")) != null) {
                throw new BadSettingException(place + ": " + word + " is set twice");
            }
        }
    }

    /** Returns the value that the user gave, or null. */
    @Nullable String text(Setting setting) {
        Given found = given.get(setting);
        return found == null ? null : found.value;
    }

    String required(Setting setting) throws BadSettingException {
        String text = text(setting);
        if (text == null || text.isEmpty()) {
            throw new BadSettingException(setting + " is not set, see --help");
        }
        return text;
    }

    /**
     * Returns the setting as a number from {@code least} to {@code most}. Returns {@code fallback}
     * if the user gave no value.
     */
    int number(Setting setting, int least, int most, int fallback) throws BadSettingException {
        String text = text(setting);
        if (text == null) {
            return fallback;
        }
        int value = number(text);
        if (value < least || value > most) {
            throw new BadSettingException(
                    setting + " must be " + least + " to " + most + ", not '" + text + "'");
        }
        return value;
    }

    /** Parses a non-negative decimal number of up to 9 digits. Returns -1 for anything else. */
    static int number(String text) {
        return text.matches("[0-9]{1,9}") ? Integer.parseInt(text) : -1;
    }

    Path path(Setting setting) throws BadSettingException {
        return path(required(setting), setting.variable());
    }

    private static Path path(String text, String name) throws BadSettingException {
        try {
            return Path.of(text);
        } catch (InvalidPathException e) {
            throw new BadSettingException(name + " is not a valid path: " + e.getMessage());
        }
    }

    /**
     * Formats all settings as a file for {@code --config}, with a comment that says where each
     * value came from.
     */
    String describe() {
        StringBuilder text = new StringBuilder();
        for (Setting setting : Setting.values()) {
            Given found = given.get(setting);
            text.append("# ").append(found == null ? "default" : found.origin).append('\n');
            text.append(found == null ? "# " : "").append(setting.word()).append(" =");
            String value = found == null ? setting.defaultText : found.value;
            text.append(value.isEmpty() ? "" : " ").append(value).append('\n');
        }
        return text.toString();
    }

    /** Returns the lines of {@code --help} about the settings. */
    static String usage() {
        StringBuilder text = new StringBuilder();
        for (Setting setting : Setting.values()) {
            String help =
                    setting.help
                            + (setting.defaultText.isEmpty()
                                    ? ""
                                    : " (default: " + setting.defaultText + ")");
            StringBuilder line = new StringBuilder("  --" + setting.word() + " " + setting.form);
            if (line.length() >= OPTION_COLUMNS) {
                text.append(line).append('\n');
                line.setLength(0);
            }
            for (String word : help.split(" ", -1)) {
                if (line.length() + 1 + word.length() > USAGE_COLUMNS) {
                    text.append(line).append('\n');
                    line.setLength(0);
                }
                int gap = Math.max(line.isEmpty() ? 0 : 1, OPTION_COLUMNS - line.length());
                line.append(" ".repeat(gap)).append(word);
            }
            text.append(line).append('\n');
        }
        return text.toString();
    }
}
