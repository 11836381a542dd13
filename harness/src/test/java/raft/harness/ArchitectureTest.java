package raft.harness;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaMethodCall;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.library.dependencies.SlicesRuleDefinition;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import raft.harness.faults.FaultPlan;
import raft.harness.faults.PlannedFault;
import raft.harness.plan.Keyed;
import raft.harness.plan.Scenario;
import raft.harness.plan.SimOptions;
import raft.harness.plan.Simulation;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;

/** Checks the dependencies between packages. */
@Tag("slow")
final class ArchitectureTest {
    private static final JavaClasses HARNESS =
            new ClassFileImporter()
                    .withImportOption(new ImportOption.DoNotIncludeTests())
                    .importPackages("raft");

    /** The iteration order of these collections changes with every start of the JVM. */
    private static final DescribedPredicate<JavaMethodCall> UNORDERED =
            new DescribedPredicate<>("makes an immutable set or map") {
                @Override
                public boolean test(JavaMethodCall call) {
                    String owner = call.getTargetOwner().getFullName();
                    String name = call.getName();
                    return (owner.equals("java.util.Set") || owner.equals("java.util.Map"))
                            && (name.equals("of")
                                    || name.equals("copyOf")
                                    || name.equals("ofEntries"));
                }
            };

    /** The tree in ARCHITECTURE.md is the rule. */
    @Test
    void aFolderUsesOnlyThoseBelowIt() throws IOException {
        List<String> layers =
                Pattern.compile("(?m)^  (\\w+)/ ")
                        .matcher(Files.readString(Path.of("../ARCHITECTURE.md")))
                        .results()
                        .map(line -> line.group(1))
                        .toList();
        assertThat(new File("src/main/java/raft/harness").list())
                .containsExactlyInAnyOrderElementsOf(layers);

        String[] packages =
                layers.stream().map(name -> "raft.harness." + name + "..").toArray(String[]::new);
        for (int layer = 1; layer < packages.length; layer++) {
            noClasses()
                    .that()
                    .resideInAPackage(packages[layer])
                    .should()
                    .dependOnClassesThat()
                    .resideInAnyPackage(Arrays.copyOf(packages, layer))
                    .check(HARNESS);
        }
    }

    @Test
    void packagesHaveNoCycles() {
        SlicesRuleDefinition.slices()
                .matching("raft.harness.(**)")
                .should()
                .beFreeOfCycles()
                .check(HARNESS);
    }

    /** Plans and workloads must be deterministic. */
    @ParameterizedTest
    @CsvSource({"workload", "faults", "plan.episodes"})
    void purePackagesHaveNoClockAndNoUnseededRandomness(String owner) {
        noClasses()
                .that()
                .resideInAPackage("raft.harness." + owner)
                .should()
                .callMethod(System.class, "nanoTime")
                .orShould()
                .callMethod(System.class, "currentTimeMillis")
                .orShould()
                .callMethod(Math.class, "random")
                .orShould()
                .callConstructor(java.util.Random.class)
                .orShould()
                .callConstructor(java.util.SplittableRandom.class)
                .orShould()
                .dependOnClassesThat()
                .areAssignableTo(Thread.class)
                .orShould()
                .dependOnClassesThat()
                .resideInAPackage("java.net..")
                .check(HARNESS);
    }

    /** Otherwise a seed could mean another run, although its digest has stayed the same. */
    @Test
    void onlyTheSimulationsPackagesTurnSeedsIntoScenarios() {
        String[] covered =
                Simulation.PACKAGES.stream()
                        .map(name -> "raft.harness." + name + "..")
                        .toArray(String[]::new);
        DescribedPredicate<JavaClass> plans =
                JavaClass.Predicates.belongToAnyOf(
                        Scenario.class, FaultPlan.class, PlannedFault.class, SimOptions.class);
        noClasses()
                .that()
                .resideOutsideOfPackages(covered)
                .and(
                        DescribedPredicate.describe(
                                "handle plans",
                                one ->
                                        one.getDirectDependenciesFromSelf().stream()
                                                .anyMatch(use -> plans.test(use.getTargetClass()))))
                .should()
                .dependOnClassesThat(
                        JavaClass.Predicates.assignableTo(java.util.random.RandomGenerator.class)
                                .or(JavaClass.Predicates.belongToAnyOf(Keyed.class)))
                .check(HARNESS);
    }

    /** The simulated world must not use anything that could make two runs of one seed differ. */
    @Test
    void simulatedWorldIsDeterministic() {
        noClasses()
                .that()
                .resideInAnyPackage("raft.harness.virtual.sim.world", "raft.harness.plan.links")
                .should()
                .callMethod(System.class, "nanoTime")
                .orShould()
                .callMethod(System.class, "currentTimeMillis")
                .orShould()
                .callMethod(System.class, "identityHashCode", Object.class)
                .orShould()
                .callMethod(Math.class, "log", double.class)
                .orShould()
                .callMethod(java.util.UUID.class, "randomUUID")
                .orShould()
                .dependOnClassesThat()
                .areAssignableTo(Thread.class)
                .orShould()
                .dependOnClassesThat()
                .areAssignableTo(java.util.Random.class)
                .orShould()
                .callMethodWhere(UNORDERED)
                .orShould()
                .dependOnClassesThat()
                .haveFullyQualifiedName("java.util.IdentityHashMap")
                .orShould()
                .dependOnClassesThat()
                .resideInAPackage("java.util.concurrent..")
                .orShould()
                .dependOnClassesThat()
                .resideInAPackage("java.time..")
                .check(HARNESS);
    }

    @Test
    void onlyTheWorldTouchesTheNodesClasses() {
        noClasses()
                .that()
                .resideInAPackage("raft.harness..")
                .and()
                .resideOutsideOfPackage("raft.harness.virtual.sim.world")
                .and()
                .doNotHaveSimpleName("PeerDecoder")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(
                        "raft.core", "raft.kv", "raft.storage", "raft.harness.virtual.sim.world")
                .check(HARNESS);
    }
}
