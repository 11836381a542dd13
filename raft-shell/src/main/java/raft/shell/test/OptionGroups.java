package raft.shell.test;

import raft.shell.command.HelpText;
import raft.shell.subject.SubjectOptions;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Gives tests, searches and nights the same headings in their help. */
interface OptionGroups extends HelpText.Grouped {
    @Override
    default Map<String, List<String>> groups() {
        Map<String, List<String>> groups = new LinkedHashMap<>();
        groups.put(
                "What to test (default: the lab's own node; docs/guide.md compares the ways)",
                List.of(
                        "--bin",
                        "--run",
                        "--workdir",
                        "--virtual-time",
                        "--no-virtual-time",
                        "--image",
                        "--node-image",
                        "--system",
                        "--against",
                        "--bug",
                        "--nodes",
                        "--cluster",
                        "--tls",
                        "--disk-size"));
        groups.put("Services of a Compose file", SubjectOptions.COMPOSE);
        groups.put("Clients for --run and --compose (docs/clients.md)", SubjectOptions.CLIENT);
        groups.put("Nodes in containers, and nodes started with --run", SubjectOptions.CONTAINERS);
        groups.put(
                "Load and faults",
                List.of(
                        "--workload",
                        "--faults",
                        "--fault-length",
                        "--plan",
                        "--chapter",
                        "--time-limit",
                        "--rate",
                        "--concurrency",
                        "--timeout",
                        "--waive",
                        "--max-outage"));
        groups.put(
                "Which runs, and how many",
                List.of(
                        "--seed",
                        "--budget",
                        "--deadline",
                        "--count",
                        "--test-count",
                        "--rounds",
                        "--fail-fast",
                        "--no-shrink",
                        "--continue",
                        "--jobs",
                        "--canary",
                        "--score",
                        "--fresh"));
        groups.put(
                "On several machines",
                List.of("--shard", "--merge", "--print-results", "--on", "--shards", "--dry-run"));
        groups.put("Result", List.of("--check-timeout", "--store", "--keep-nights", "--output"));
        return groups;
    }
}
