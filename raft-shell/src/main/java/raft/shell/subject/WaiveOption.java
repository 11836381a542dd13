package raft.shell.subject;

import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

import raft.harness.faults.Promise;

import java.util.List;
import java.util.Set;

/** The option {@code --waive}. */
public final class WaiveOption {
    @Option(
            names = "--waive",
            split = ",",
            paramLabel = "GUARANTEES",
            converter = Reader.class,
            description =
                    "guarantees that the lab should not test: fresh-reads, progress, durability"
                            + " (the lab restarts no node), or wrong-clocks (it skews no clock)")
    private List<Promise> promises = List.of();

    /** Reads one promise. */
    static final class Reader implements ITypeConverter<Promise> {
        @Override
        public Promise convert(String text) {
            try {
                return Promise.ofLabel(text.strip());
            } catch (IllegalArgumentException e) {
                throw new TypeConversionException(String.valueOf(e.getMessage()));
            }
        }
    }

    public Set<Promise> waived() {
        return Set.copyOf(promises);
    }
}
