package raft.harness.search.kept;

import org.jspecify.annotations.Nullable;

import raft.harness.support.files.Secrets;
import raft.harness.support.files.ShellWords;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.node.StringNode;

import java.nio.file.Path;
import java.util.regex.Pattern;

/** Removes from a text what must not leave this machine: its paths, and the user's secrets. */
public final class Anonymizer {
    private final String project;
    private final Secrets secrets = new Secrets();

    public Anonymizer(Path project) {
        this.project = project.toAbsolutePath().normalize().toString();
        secrets.addVariables(System.getenv());
    }

    public String text(String text) {
        String relative = replaced(text.replace(ShellWords.lab(""), "raft "), project, ".");
        return secrets.mask(
                replaced(
                        replaced(relative, System.getProperty("user.home"), "~"),
                        System.getenv("HOME"),
                        "~"));
    }

    private static String replaced(String text, @Nullable String folder, String by) {
        return folder == null || folder.length() < 2
                ? text
                : text.replaceAll("(?<![\\w./-])" + Pattern.quote(folder) + "(?![\\w-])", by);
    }

    JsonNode json(JsonNode node) {
        if (node instanceof ObjectNode fields) {
            fields.properties().forEach(field -> field.setValue(json(field.getValue())));
        }
        if (node instanceof ArrayNode items) {
            for (int i = 0; i < items.size(); i++) {
                items.set(i, json(items.get(i)));
            }
        }
        return node.isString() ? StringNode.valueOf(text(node.asString())) : node;
    }
}
