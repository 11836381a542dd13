package raft.testing.claims;

import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.commons.support.AnnotationSupport;

import raft.harness.explain.report.DiagnosedRun;
import raft.harness.explain.report.Results;
import raft.harness.explain.report.SavedRun;

import java.io.File;
import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;

/**
 * After every test, explains each failed run in the test's folders, and holds that against the
 * {@link RawRun}.
 */
public final class ClaimAudit implements InvocationInterceptor {
    @Override
    public void interceptTestMethod(
            Invocation<Void> test,
            ReflectiveInvocationContext<Method> call,
            ExtensionContext context)
            throws Throwable {
        test.proceed();
        Set<Path> folders =
                new HashSet<>(
                        AnnotationSupport.findAnnotatedFieldValues(
                                context.getRequiredTestInstance(), TempDir.class, Path.class));
        for (int i = 0; i < call.getArguments().size(); i++) {
            if (call.getExecutable().getParameters()[i].isAnnotationPresent(TempDir.class)
                    && call.getArguments().get(i) instanceof Path folder) {
                folders.add(folder);
            }
        }
        for (Path folder : folders) {
            audit(folder);
        }
    }

    @Override
    public void interceptTestTemplateMethod(
            Invocation<Void> test,
            ReflectiveInvocationContext<Method> call,
            ExtensionContext context)
            throws Throwable {
        interceptTestMethod(test, call, context);
    }

    private static void audit(Path folder) throws IOException {
        if (Files.isRegularFile(folder.resolve(SavedRun.RESULTS))
                && Files.isRegularFile(folder.resolve(SavedRun.HISTORY))) {
            Results results = new SavedRun(folder).results();
            DiagnosedRun diagnosedRun =
                    results.verdict().equals("violation") ? DiagnosedRun.of(folder) : null;
            if (diagnosedRun != null) {
                new RawRun(folder).check(diagnosedRun.diagnosis(), results.stuckNodes());
            }
            return;
        }
        for (File inner : Objects.requireNonNullElse(folder.toFile().listFiles(), new File[0])) {
            if (Files.isDirectory(inner.toPath(), LinkOption.NOFOLLOW_LINKS)) {
                audit(inner.toPath());
            }
        }
    }
}
