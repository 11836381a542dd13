package raft.shell;

import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import picocli.CommandLine.Unmatched;

import raft.shell.command.Home;
import raft.shell.live.UsageException;

import java.net.MalformedURLException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** {@code ./raft dev}: commands for people who work on the lab itself. */
@Command(
        name = "dev",
        hidden = true,
        mixinStandardHelpOptions = true,
        description = "Work on this lab",
        footer = {
            "  verify  Run this project's quick tests; with --all, also the slow ones",
            "  test    Run one test class, for example CorpusTest",
            "Example: raft dev bench node --quick"
        })
public final class DevCommand implements Runnable {
    /** System property with the path of the benchmarks' jar. In a clone, {@code ./raft} sets it. */
    public static final String BENCHMARKS_JAR = "raft.bench";

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private CommandSpec spec;

    @Override
    public void run() {
        throw new ParameterException(
                spec.commandLine(), "a command is missing: verify, test or bench");
    }

    /** Returns the class of the subcommand {@code bench}. */
    static Class<?> bench() {
        return Benchmarks.COMMAND;
    }

    /**
     * Loads the module raft-shell/bench on first use. The module is not on the class path, because
     * Java's start-up caches fit only one class path.
     */
    private static final class Benchmarks {
        static final Class<?> COMMAND = load();

        private static Class<?> load() {
            ClassLoader loader = DevCommand.class.getClassLoader();
            String jar = System.getProperty(BENCHMARKS_JAR);
            try {
                if (jar != null) {
                    loader = new URLClassLoader(new URL[] {Path.of(jar).toUri().toURL()}, loader);
                }
                return loader.loadClass("raft.shell.bench.BenchCommand");
            } catch (ClassNotFoundException | MalformedURLException e) {
                return Missing.class;
            }
        }
    }

    /** Replaces the benchmarks in a release, and accepts all their arguments. */
    @Command(
            name = "bench",
            mixinStandardHelpOptions = true,
            description = "Measure one part of the lab; needs a clone of the source code",
            footer = {"Example: raft dev bench node --quick"})
    static final class Missing implements Runnable {
        @Unmatched List<String> ignored = new ArrayList<>();

        @Override
        public void run() {
            throw new UsageException(
                    Home.isRelease()
                            ? "benchmarks need a clone of the source code; run this command there"
                            : "the benchmarks are not built; run ./raft without RAFT_NO_BUILD");
        }
    }
}
