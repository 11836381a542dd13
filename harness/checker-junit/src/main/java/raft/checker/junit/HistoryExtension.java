package raft.checker.junit;

import org.junit.jupiter.api.extension.AfterTestExecutionCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/**
 * Gives each test method its own {@link HistoryRecorder}, and checks the history after the method.
 * If both the method and the check fail, JUnit reports both failures.
 */
public final class HistoryExtension implements ParameterResolver, AfterTestExecutionCallback {
    private static final Namespace NAMESPACE = Namespace.create(HistoryExtension.class);

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        return parameter.getParameter().getType() == HistoryRecorder.class
                && context.getTestMethod().isPresent();
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        return context.getStore(NAMESPACE)
                .getOrComputeIfAbsent(
                        HistoryRecorder.class, key -> new HistoryRecorder(), HistoryRecorder.class);
    }

    @Override
    public void afterTestExecution(ExtensionContext context) {
        HistoryRecorder history =
                context.getStore(NAMESPACE).get(HistoryRecorder.class, HistoryRecorder.class);
        boolean failed = context.getExecutionException().isPresent();
        if (history != null && !(failed && history.isEmpty())) {
            history.check();
        }
    }
}
