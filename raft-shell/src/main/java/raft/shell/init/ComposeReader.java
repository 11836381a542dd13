package raft.shell.init;

import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.constructor.StandardConstructor;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.Tag;
import org.snakeyaml.engine.v2.schema.CoreSchema;

import raft.harness.real.compose.ComposeFile;
import raft.harness.real.compose.OverrideFiles;
import raft.harness.support.files.JsonStrings;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.util.Collection;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Reads the services of a Compose file as Compose would, which may not be installed yet: with
 * variables, {@code include}, {@code extends} and override files.
 */
final class ComposeReader {
    /** Each alias of YAML can double the number of values. */
    private static final int SIZE_MAX = 100_000;

    /** Ends files that include each other, and services that extend each other. */
    private static final int REFERENCES_MAX = 200;

    /** A value with one of these tags becomes a mapping with the tag as its only key. */
    private static final String OVERRIDE = "!override";

    private static final String RESET = "!reset";

    /** A later file replaces these lists, and adds to all others. */
    private static final Set<String> REPLACED = Set.of("command", "entrypoint", "test");

    private final Project project;
    private int references;

    private ComposeReader(Project project) {
        this.project = project;
    }

    /**
     * Returns the services by name.
     *
     * @throws IOException with a clause that says why the file is unreadable
     */
    static JsonNode services(Project project, String file, Map<String, String> environment)
            throws IOException {
        List<String> files =
                OverrideFiles.withBase(
                                Project.name(file),
                                name -> project.isFile(Project.join(Project.folder(file), name)))
                        .stream()
                        .map(name -> Project.join(Project.folder(file), name))
                        .toList();
        try {
            var variables = new ComposeVariables(environment, new TextAllowance());
            return new ComposeReader(project).services(files, variables);
        } catch (TextAllowance.ExceededException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    /** Reads files of which each changes the earlier ones. */
    private JsonNode services(List<String> files, ComposeVariables outer) throws IOException {
        String folder = Project.folder(files.getFirst());
        ComposeVariables variables = outer.with(project.text(Project.join(folder, ".env")));
        JsonNode all = JsonMapper.shared().createObjectNode();
        for (String file : files) {
            JsonNode tree = tree(file, variables);
            for (JsonNode included : tree.path("include")) {
                all = merged(all, included(included, Project.folder(file), variables), "");
            }
            ObjectNode own = JsonMapper.shared().createObjectNode();
            for (String name : tree.path("services").propertyNames()) {
                own.set(name, service(file, tree, name, variables));
            }
            all = merged(all, own, "");
        }
        return all;
    }

    private JsonNode included(JsonNode entry, String folder, ComposeVariables outer)
            throws IOException {
        countReference();
        ComposeVariables variables = outer;
        for (String file : paths(entry.path("env_file"), folder).reversed()) {
            variables = variables.with(project.text(file));
        }
        List<String> files = paths(entry.isObject() ? entry.path("path") : entry, folder);
        if (files.isEmpty()) {
            throw new IOException("an entry of 'include' has no path");
        }
        return services(files, variables);
    }

    private static List<String> paths(JsonNode names, String folder) {
        List<JsonNode> all = names.isString() ? List.of(names) : names.valueStream().toList();
        return all.stream().map(name -> Project.join(folder, name.asString(""))).toList();
    }

    private JsonNode service(String file, JsonNode tree, String name, ComposeVariables variables)
            throws IOException {
        JsonNode service = tree.path("services").path(name);
        JsonNode parent = service.path("extends");
        if (parent.isMissingNode()) {
            return service;
        }
        countReference();
        List<String> other = paths(parent.path("file"), Project.folder(file));
        String parentName = (parent.isObject() ? parent.path("service") : parent).asString("");
        JsonNode inherited =
                other.isEmpty()
                        ? service(file, tree, parentName, variables)
                        : service(
                                other.getFirst(),
                                tree(other.getFirst(), variables),
                                parentName,
                                variables);
        // Each service that extends another has its own copy of the values.
        return merged(JsonStrings.map(inherited, variables.allowance()::spend), service, "");
    }

    private void countReference() throws IOException {
        if (++references > REFERENCES_MAX) {
            throw new IOException("'include' or 'extends' goes round in a circle");
        }
    }

    /** Returns a setting after a later file has changed it. The result has no tags. */
    private static JsonNode merged(JsonNode earlier, JsonNode later, String key) {
        if (later.has(RESET)) {
            return MissingNode.getInstance();
        }
        if (later.has(OVERRIDE)) {
            return merged(MissingNode.getInstance(), later.get(OVERRIDE), key);
        }
        if (key.equals("environment") && later.isArray()) {
            return merged(earlier, JsonMapper.shared().valueToTree(ComposeFile.entries(later)), "");
        }
        if (later.isObject()) {
            ObjectNode all = JsonMapper.shared().createObjectNode();
            earlier.forEachEntry(all::set);
            later.forEachEntry((name, value) -> all.set(name, merged(all.path(name), value, name)));
            return all.removeIf(JsonNode::isMissingNode);
        }
        return earlier instanceof ArrayNode first
                        && later instanceof ArrayNode more
                        && !REPLACED.contains(key)
                ? first.deepCopy().addAll(more)
                : later;
    }

    private JsonNode tree(String file, ComposeVariables variables) throws IOException {
        if (!project.isFile(file)) {
            throw new IOException(file + " is not in this folder");
        }
        // The schema allows merge keys.
        LoadSettings settings = LoadSettings.builder().setSchema(new CoreSchema()).build();
        try {
            String text = variables.allowance().spend(project.text(file));
            Object tree = new Load(settings, new Tags(settings)).loadFromString(text);
            if (size(tree, 0) > SIZE_MAX) {
                throw new IOException(file + " has too many values");
            }
            return JsonStrings.map(JsonMapper.shared().valueToTree(tree), variables::filledIn);
        } catch (MarkedYamlEngineException e) {
            String line = e.getProblemMark().map(at -> ", line " + (at.getLine() + 1)).orElse("");
            throw new IOException(file + line + " is not valid YAML: " + e.getProblem(), e);
        } catch (YamlEngineException | JacksonException | StackOverflowError e) {
            throw new IOException(file + " is not valid YAML", e);
        }
    }

    /** Counts the values, and stops above the limit. */
    private static int size(@Nullable Object tree, int before) {
        int count = before + 1;
        if ((tree instanceof Map<?, ?> map ? map.values() : tree)
                instanceof Collection<?> children) {
            for (Iterator<?> child = children.iterator(); child.hasNext() && count <= SIZE_MAX; ) {
                count = size(child.next(), count);
            }
        }
        return count;
    }

    /** Accepts Compose's two tags. */
    private static final class Tags extends StandardConstructor {
        Tags(LoadSettings settings) {
            super(settings);
        }

        @Override
        protected Object constructObject(Node node) {
            Tag tag = node.getTag();
            if (!Set.of(OVERRIDE, RESET).contains(tag.getValue())) {
                return super.constructObject(node);
            }
            node.setTag(
                    switch (node.getNodeType()) {
                        case MAPPING -> Tag.MAP;
                        case SEQUENCE -> Tag.SEQ;
                        default -> Tag.STR;
                    });
            Object value = super.constructObject(node);
            node.setTag(tag);
            return Collections.singletonMap(tag.getValue(), value);
        }
    }
}
