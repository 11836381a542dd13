package raft.harness.real.compose;

import tools.jackson.databind.JsonNode;

import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** What the settings of a Compose service mean for virtual time. */
public final class ServiceSettings {
    /** The scheduler's hosts have nothing like these. */
    private static final List<String> NOT_SIMULATED =
            List.of(
                    "devices",
                    "device_cgroup_rules",
                    "gpus",
                    "runtime",
                    "pid",
                    "uts",
                    "post_start",
                    "use_api_socket");

    /** When a service counts as ready for those that depend on it. */
    public enum Condition {
        STARTED,
        HEALTHY,
        COMPLETED
    }

    private ServiceSettings() {}

    /**
     * Returns what a service needs that cannot be simulated, or "".
     *
     * @param file the whole Compose file
     */
    static String obstacle(String name, JsonNode file) {
        JsonNode service = file.path("services").path(name);
        for (String setting : NOT_SIMULATED) {
            JsonNode value = service.path(setting);
            if (value.isString()
                    ? !value.asString().matches("|runc")
                    : value.isBoolean() ? value.asBoolean() : !value.isEmpty()) {
                return name + " has the setting '" + setting + "'";
            }
        }
        if (service.path("ipc").asString("").matches("host|service:.*")) {
            return name + " shares its 'ipc'";
        }
        for (JsonNode capability : service.path("cap_add")) {
            if (capability.asString("").matches("(?i)(CAP_)?(ALL|SYS_ADMIN)")) {
                return name + " has the capability " + capability.asString();
            }
        }
        // Compose writes these into a container that it has created.
        for (String kind : List.of("secrets", "configs")) {
            for (JsonNode used : service.path(kind)) {
                String source = (used.isString() ? used : used.path("source")).asString("");
                if (!file.path(kind).path(source).has("file")) {
                    return "%s has '%s' in its %s, which is no file".formatted(name, source, kind);
                }
            }
        }
        return "";
    }

    static SortedMap<String, Condition> dependencies(JsonNode service) {
        SortedMap<String, Condition> all = new TreeMap<>();
        JsonNode needed = service.path("depends_on");
        if (needed.isArray()) {
            needed.forEach(name -> all.put(name.asString(), Condition.STARTED));
        } else {
            needed.forEachEntry((name, how) ->
                    all.put(
                            name,
                            switch (how.path("condition").asString("")) {
                                case "service_healthy" -> Condition.HEALTHY;
                                case "service_completed_successfully" -> Condition.COMPLETED;
                                default -> Condition.STARTED;
                            }));
        }
        return all;
    }
}
