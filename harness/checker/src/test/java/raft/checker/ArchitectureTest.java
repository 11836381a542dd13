package raft.checker;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.library.dependencies.SlicesRuleDefinition;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Other projects use this module on its own, so it must depend only on the JDK. */
@Tag("slow")
final class ArchitectureTest {
    private static final JavaClasses CHECKER =
            new ClassFileImporter()
                    .withImportOption(new ImportOption.DoNotIncludeTests())
                    .importPackages("raft.checker");

    @Test
    void packagesHaveNoCycles() {
        SlicesRuleDefinition.slices()
                .matching("raft.(**)")
                .should()
                .beFreeOfCycles()
                .check(CHECKER);
    }

    /** The library that decodes text is optional, because the Java API reads no file. */
    @Test
    void onlyTheReadingOfFilesNeedsAnotherLibrary() {
        classes()
                .that()
                .haveNameNotMatching(".*HistoryText\\$Decoded")
                .should()
                .onlyDependOnClassesThat()
                .resideInAnyPackage("java..", "raft.checker..", "org.jspecify..")
                .check(CHECKER);
    }

    @Test
    void historiesKnowNoModelsAndModelsKnowNoSearch() {
        noClasses()
                .that()
                .resideInAPackage("raft.checker.history")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("raft.checker", "raft.checker.model")
                .check(CHECKER);
        noClasses()
                .that()
                .resideInAPackage("raft.checker.model")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("raft.checker")
                .check(CHECKER);
    }

    /** What a model decides must not depend on when it is asked. */
    @Test
    void modelsHaveNoClockAndNoRandomness() {
        noClasses()
                .that()
                .resideInAPackage("raft.checker.model")
                .should()
                .callMethod(System.class, "nanoTime")
                .orShould()
                .callMethod(System.class, "currentTimeMillis")
                .orShould()
                .dependOnClassesThat()
                .haveNameMatching("java.util.(Splittable)?Random")
                .check(CHECKER);
    }

    @Test
    void transactionsKnowNoSearchForLinearizability() {
        noClasses()
                .that()
                .resideInAnyPackage("raft.checker.txn", "raft.checker.collect")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("raft.checker")
                .check(CHECKER);
    }
}
