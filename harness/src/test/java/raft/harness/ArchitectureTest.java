package raft.harness;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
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

import java.util.ArrayList;
import java.util.List;

/** Checks the dependencies between packages. */
@Tag("slow")
final class ArchitectureTest {
    private static final JavaClasses HARNESS =
            new ClassFileImporter()
                    .withImportOption(new ImportOption.DoNotIncludeTests())
                    .importPackages("raft");

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            nullValues = "nothing",
            value = {
                "workload | checker.history checker.model",
                "faults | nothing",
                "os | nothing",
                "mit | nothing",
                "decode | nothing",
                "cluster | checker.history faults workload",
                "system | checker.history faults cluster",
                "protocol | checker.history faults workload cluster system base client decode core"
                        + " peer",
                "etcd | checker.history faults cluster system",
                "zookeeper | faults cluster system",
                "program | checker.history cluster system judge decode",
                "compose | cluster program system",
                "launcher | cluster faults",
                "netns | cluster faults system host launcher program judge",
                "host | checker.history faults cluster system protocol base client launcher judge",
                "docker.engine | checker.history faults cluster system protocol base client host"
                        + " launcher",
                "docker | faults cluster system protocol base client docker.engine host",
                "plan | checker.history faults workload judge plan.episodes",
                "coverage | faults",
                "links | faults plan",
                "messages | cluster faults judge plan program",
                "wire | cluster decode faults host judge links messages",
                "bin | checker.history cluster coverage docker.engine faults host judge launcher"
                        + " links messages plan program run sim",
                "course | bin judge plan program sim",
                "run | base checker checker.history checker.model faults workload cluster judge"
                        + " plan plan.episodes report earlier why",
                "follow | checker.history cluster system host run report",
                "subject | faults workload host netns cluster system protocol judge run follow"
                    + " compose program docker docker.engine plan sim bin decode messages wire mit",
                "why | checker checker.txn checker.history cluster faults judge",
                "report | checker.history checker.model checker.txn checker cluster judge faults"
                        + " earlier why mit",
                "plan.episodes | faults",
                "earlier | judge",
                "serve | report search",
                "nightly | plan.episodes report judge shards faults",
                "shards | docker.engine",
                "judge | checker.model checker.history checker cluster faults",
            })
    void packageUsesOnlyWhatTheArchitectureAllows(String owner, String allowed) {
        List<String> seen =
                new ArrayList<>(
                        List.of("raft.harness." + owner, "raft.harness.files", "raft.harness.os"));
        if (allowed != null) {
            for (String word : allowed.strip().split(" ")) {
                boolean isOfOtherModule = word.matches("base|client|core|peer|checker.*");
                seen.add((isOfOtherModule ? "raft." : "raft.harness.") + word);
            }
        }
        noClasses()
                .that()
                .resideInAPackage("raft.harness." + owner)
                .should()
                .dependOnClassesThat(
                        new DescribedPredicate<JavaClass>("are in another package than " + seen) {
                            @Override
                            public boolean test(JavaClass target) {
                                return target.getPackageName().startsWith("raft.")
                                        && !seen.contains(target.getPackageName());
                            }
                        })
                .check(HARNESS);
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
}
