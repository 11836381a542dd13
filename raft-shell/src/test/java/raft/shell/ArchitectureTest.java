package raft.shell;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.library.dependencies.SlicesRuleDefinition;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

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
}
