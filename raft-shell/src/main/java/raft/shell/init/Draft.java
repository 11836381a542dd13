package raft.shell.init;

import raft.harness.support.files.ShellWords;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The options that start a project's nodes.
 *
 * @param build the command that builds the nodes, or ""
 * @param remark introduces the alternative, or stands alone; may be ""
 * @param alternative options that the user may take instead
 */
public record Draft(
        List<Setting> settings, String build, String remark, List<Setting> alternative) {
    /**
     * @param guess why the lab chose this value; "" if the user did
     */
    public record Setting(String option, String value, String guess) {
        public String line() {
            return option + " " + ShellWords.quoted(value);
        }

        private String text() {
            return (guess.isEmpty() ? "" : comment("Guess: " + guess + ".")) + line() + "\n";
        }
    }

    Draft(List<Setting> settings, String build) {
        this(settings, build, "", List.of());
    }

    /** Returns this draft with the user's own value for an option. */
    public Draft with(String option, String value) {
        List<Setting> changed = new ArrayList<>(settings);
        changed.removeIf(setting -> setting.option.equals(option));
        changed.add(1, new Setting(option, value, ""));
        return new Draft(changed, build, remark, alternative);
    }

    /** Returns the lines for raft.options. */
    public String text() {
        StringBuilder text = new StringBuilder();
        if (!build.isEmpty()) {
            text.append(comment("Build the nodes after each change. Guess: " + build));
        }
        settings.forEach(setting -> text.append(setting.text()));
        text.append(comment(remark));
        alternative.forEach(setting -> text.append(comment(setting.line())));
        return text.toString();
    }

    private static String comment(String text) {
        return text.lines().map(line -> "# " + line + "\n").collect(Collectors.joining());
    }
}
