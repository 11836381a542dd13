package raft.shell.view;

import org.jline.terminal.Size;
import org.jline.terminal.Terminal;
import org.jspecify.annotations.Nullable;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;

/**
 * Tells JLine the usual size for a terminal that has none. Otherwise JLine shows neither the prompt
 * nor the typed text. The terminal's own settings stay as they are.
 */
public final class SizedTerminal implements InvocationHandler {
    private final Terminal real;

    private SizedTerminal(Terminal real) {
        this.real = real;
    }

    /** Returns the same terminal if it has a size, or if it draws nothing. */
    public static Terminal of(Terminal real) {
        Size size = real.getSize();
        if (real.getType().startsWith(Terminal.TYPE_DUMB)
                || TerminalSize.ofScreen(size).equals(size)) {
            return real;
        }
        return (Terminal)
                Proxy.newProxyInstance(
                        Terminal.class.getClassLoader(),
                        new Class<?>[] {Terminal.class},
                        new SizedTerminal(real));
    }

    @Override
    public @Nullable Object invoke(Object proxy, Method method, Object @Nullable [] arguments)
            throws Throwable {
        try {
            return switch (method.getName()) {
                case "getSize", "getBufferSize" -> size();
                case "getColumns", "getWidth" -> size().getColumns();
                case "getRows", "getHeight" -> size().getRows();
                default -> method.invoke(real, arguments);
            };
        } catch (InvocationTargetException e) {
            throw e.getTargetException();
        }
    }

    private Size size() {
        return TerminalSize.ofScreen(real.getSize());
    }
}
