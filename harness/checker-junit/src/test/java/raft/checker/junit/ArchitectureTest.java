package raft.checker.junit;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.library.dependencies.SlicesRuleDefinition;

import org.junit.jupiter.api.Test;

/** Checks the dependencies between packages. */
final class ArchitectureTest {
    private static final JavaClasses JUNIT =
            new ClassFileImporter()
                    .withImportOption(new ImportOption.DoNotIncludeTests())
                    .importPackages("raft.checker.junit");

    @Test
    void packagesHaveNoCycles() {
        SlicesRuleDefinition.slices().matching("raft.(**)").should().beFreeOfCycles().check(JUNIT);
    }
}
