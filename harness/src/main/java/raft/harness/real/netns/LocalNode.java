package raft.harness.real.netns;

import raft.harness.support.files.ShellWords;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One node to start.
 *
 * @param command a command line for bash
 * @param port the port on which it listens for clients
 * @param files the text of its configuration files, by their paths
 */
public record LocalNode(
        String name,
        String address,
        int port,
        String command,
        Map<String, String> environment,
        Map<String, String> files) {
    /**
     * Returns the host name that the variable HOSTNAME gives this node, or "". A name counts only
     * if no other node has it.
     */
    public String hostName(List<LocalNode> all) {
        String given = environment.getOrDefault("HOSTNAME", "");
        boolean isOwn =
                all.stream()
                        .filter(other -> !other.name.equals(name))
                        .noneMatch(other ->
                                given.equals(other.name)
                                        || given.equals(other.environment.get("HOSTNAME")));
        return isOwn && given.matches("(?!localhost$)[A-Za-z][\\w.-]{0,63}") ? given : "";
    }

    /** Returns the names by which the nodes find this one, besides {@link #name}. */
    public List<String> aliases(List<LocalNode> all) {
        String usual = "node" + (all.indexOf(this) + 1);
        boolean isTaken = all.stream().anyMatch(node -> node.hostName(all).equals(usual));
        return Stream.of(hostName(all), isTaken ? "" : usual)
                .filter(alias -> !alias.isEmpty())
                .toList();
    }

    /** Returns a script for sh that writes those of the files that do not exist yet. */
    public String writeFiles() {
        return files.entrySet().stream()
                .map(file ->
                        "{ [ -e %1$s ] || { mkdir -p \"$(dirname %1$s)\" && printf %%s %2$s >%1$s; }; } && "
                                .formatted(file.getKey(), ShellWords.quoted(file.getValue())))
                .collect(Collectors.joining("", "", ":"));
    }
}
