package raft.shell.history;

import org.jspecify.annotations.Nullable;

import raft.checker.history.Assumption;
import raft.checker.history.Reading;
import raft.checker.history.Value;
import raft.checker.model.Model;

/**
 * What a history file is taken to mean.
 *
 * @param model null for the model that the file names or suggests
 * @param initial the value with which every register starts; null if the file or the model decides
 */
public record Meaning(@Nullable Model model, @Nullable Value initial, Reading reading) {
    Meaning with(Model other) {
        return new Meaning(other, initial, reading);
    }

    Meaning with(Assumption assumption) {
        return new Meaning(model, initial, reading.with(assumption));
    }
}
