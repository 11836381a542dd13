package raft.shell.bench;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.library.dependencies.SlicesRuleDefinition;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks the dependencies between packages. */
@Tag("slow")
final class ArchitectureTest {
    private static final JavaClasses BENCH =
            new ClassFileImporter()
                    .withImportOption(new ImportOption.DoNotIncludeTests())
                    .importPackages("raft.shell.bench");

    @Test
    void packagesHaveNoCycles() {
        SlicesRuleDefinition.slices().matching("raft.(**)").should().beFreeOfCycles().check(BENCH);
    }
}
