package raft.shell.machine;

import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

import raft.harness.real.docker.engine.Cleaner;
import raft.harness.real.docker.engine.Engine;
import raft.harness.real.docker.engine.EngineException;
import raft.harness.real.docker.engine.ProjectFolder;
import raft.harness.real.docker.engine.UnpackedImages;
import raft.shell.command.ExitStatus;
import raft.shell.command.OutputForm;

import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;

/** {@code ./raft clean}: removes what killed runs left in Docker. */
@Command(
        name = "clean",
        mixinStandardHelpOptions = true,
        header = "Remove leftover containers, networks and volumes",
        description = {
            "Remove the containers, networks and volumes that killed runs left behind,",
            "and the images that were unpacked for virtual time.",
            "This does not touch recorded runs or anything from other software."
        },
        footer = {"Examples:", "  ./raft clean", "  ./raft clean --images"})
public final class CleanCommand implements Callable<Integer> {
    @Option(names = "--all", description = "also remove the containers of running tests")
    boolean all;

    @Option(
            names = "--images",
            description = "also remove images and caches; the next run builds them again")
    boolean images;

    @Option(
            names = {"-o", "--output"},
            defaultValue = "text",
            paramLabel = "text|json",
            description = "format of the result (default: text)")
    OutputForm output = OutputForm.TEXT;

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private CommandSpec spec;

    @Override
    public Integer call() throws IOException {
        List<Cleaner.Report> said = new ArrayList<>();
        try (Engine engine = Engine.connect()) {
            said.addAll(all ? Cleaner.removeAll(engine) : Cleaner.cleanStale(engine));
            said.addAll(UnpackedImages.removeAll(engine));
            if (images) {
                said.addAll(Cleaner.removeImages(engine));
            }
        } catch (EngineException e) {
            spec.commandLine().getErr().println("raft: " + e.getMessage());
            return ExitStatus.FAILURE;
        }
        if (images) {
            said.addAll(Cleaner.removeCache(ProjectFolder.cache()));
        }
        print(said.stream().map(Cleaner.Report::words).toList());
        return said.stream().anyMatch(Cleaner.Report::failed) ? ExitStatus.FAILURE : 0;
    }

    private void print(List<String> said) {
        PrintWriter out = spec.commandLine().getOut();
        switch (output) {
            case JSON -> out.println(JsonMapper.shared().writeValueAsString(Map.of("done", said)));
            case TEXT -> {
                said.forEach(out::println);
                if (said.isEmpty()) {
                    out.println("nothing to remove");
                }
            }
        }
        out.flush();
    }
}
