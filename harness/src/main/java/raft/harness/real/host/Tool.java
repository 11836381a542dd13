package raft.harness.real.host;

import org.jspecify.annotations.Nullable;

/**
 * A means to reach into a node, or the reason why there is none.
 *
 * @param whyNot "" if there is one
 */
public record Tool<T>(@Nullable T value, String whyNot) {
    public static <T> Tool<T> of(T value) {
        return new Tool<>(value, "");
    }

    public static <T> Tool<T> missing(String whyNot) {
        return new Tool<>(null, whyNot);
    }

    public T get() {
        if (value == null) {
            throw new IllegalStateException(whyNot);
        }
        return value;
    }
}
