package raft.harness.search.triage;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.Multimap;

import raft.harness.explain.report.ShortPath;
import raft.harness.judge.CommandRecord;
import raft.harness.search.Finding;
import raft.harness.search.RunResult;

import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Puts the violation of each run of a search into its {@link CommandRecord}, as soon as the run has
 * ended. So a violation counts even if whoever started the run has no use for it.
 */
final class Sightings {

    private final CommandRecord record;

    /** By the folder of the run that decides about them. */
    private final Multimap<Path, CommandRecord.Sighting> entries = ArrayListMultimap.create();

    /** The failed runs about which nobody has decided yet. */
    private final Map<Path, RunResult> strays = new LinkedHashMap<>();

    Sightings(CommandRecord record) {
        this.record = record;
    }

    /** Takes any run that has ended. */
    void add(RunResult run) throws IOException {
        Finding seen = Finding.withoutPreconditions(run);
        if (seen == null) {
            return;
        }
        CommandRecord.Sighting entry =
                record.suspect(seen.title() + " in " + ShortPath.of(run.folder()));
        entries.put(run.folder(), entry);
        strays.put(run.folder(), run);
        if (seen.isCertain() && !seen.mayBeOfSimulation()) {
            entry.confirm();
        }
    }

    /** Says that the triage has taken this run. Its violation goes on counting. */
    void claim(RunResult run) {
        strays.remove(run.folder());
    }

    List<RunResult> strays() {
        return List.copyOf(strays.values());
    }

    void confirm(RunResult run) {
        entries.get(run.folder()).forEach(CommandRecord.Sighting::confirm);
    }

    void dismiss(RunResult run, CommandRecord.Dismissal reason) {
        claim(run);
        entries.get(run.folder()).forEach(entry -> entry.dismiss(reason));
    }

    /** From now on, what is decided about the repetition also holds for the first run. */
    void repeated(RunResult first, RunResult repetition) {
        entries.putAll(repetition.folder(), entries.removeAll(first.folder()));
    }
}
