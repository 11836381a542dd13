package raft.shell.command;

import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

import raft.harness.plan.Seed;

/** Reads a seed, with or without the version of the simulation. */
public final class SeedOption implements ITypeConverter<Seed> {
    @Override
    public Seed convert(String word) {
        Seed seed = Seed.parse(word);
        if (seed == null) {
            throw new TypeConversionException(
                    "'" + word + "' is not a seed; write a whole number, for example 42");
        }
        return seed;
    }
}
