package raft.shell;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.library.dependencies.SlicesRuleDefinition;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import raft.harness.judge.CommandRecord;
import raft.harness.judge.Outcome;
import raft.shell.command.ExitStatus;
import raft.shell.command.HasVerdict;

import java.util.List;

/**
 * Commands use the harness and the client protocol, but not the Docker client or the node's
 * internals.
 */
@Tag("slow")
final class ArchitectureTest {
    private static final JavaClasses SHELL =
            new ClassFileImporter()
                    .withImportOption(new ImportOption.DoNotIncludeTests())
                    .importPackages("raft.shell");

    @Test
    void packagesHaveNoCycles() {
        SlicesRuleDefinition.slices().matching("raft.(**)").should().beFreeOfCycles().check(SHELL);
    }

    @Test
    void shellSeesOnlyTheHarnessAndTheClientProtocol() {
        noClasses()
                .that()
                .resideInAPackage("raft.shell..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(
                        "raft.core..",
                        "raft.kv..",
                        "raft.storage..",
                        "raft.peer..",
                        "raft.node..",
                        "com.github.dockerjava..")
                .check(SHELL);
    }

    @Test
    void onlyTheRecordOfACommandMakesTheStatusOfAVerdict() {
        JavaClasses lab =
                new ClassFileImporter()
                        .withImportOption(new ImportOption.DoNotIncludeTests())
                        .importPackages("raft.shell", "raft.harness");
        assertThat(lab.get(Outcome.class).getMethod("exitStatus").getAccessesToSelf())
                .extracting(access -> access.getOriginOwner().getSimpleName())
                .containsOnly("CommandRecord");

        assertThat(lab.get(HasVerdict.class).getSubclasses())
                .extracting(JavaClass::getSimpleName)
                .contains(
                        "TestCommand",
                        "SearchCommand",
                        "ReplayCommand",
                        "NightlyCommand",
                        "CheckCommand",
                        "ImportCommand",
                        "ShellCommand");
        classes()
                .that()
                .implement(HasVerdict.class)
                .should()
                .callMethod(CommandRecord.class, "exitStatus")
                .check(lab);
        for (String verdict : List.of("VALID", "VIOLATION", "UNKNOWN")) {
            noClasses()
                    .that()
                    .implement(HasVerdict.class)
                    .should()
                    .accessField(ExitStatus.class, verdict)
                    .check(lab);
        }
    }
}
