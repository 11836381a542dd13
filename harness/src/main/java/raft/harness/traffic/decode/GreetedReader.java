package raft.harness.traffic.decode;

import org.jspecify.annotations.Nullable;

/** Skips a greeting, if a message that is clearly readable follows it. */
final class GreetedReader extends Reader {
    private final Reader rest;
    private @Nullable Greeting greeting;
    private boolean hasRead;

    GreetedReader(Greeting greeting, Reader rest) {
        super(rest.in);
        this.greeting = greeting;
        this.rest = rest;
    }

    @Override
    @Nullable Decoded next() {
        if (greeting != null) {
            int length = greeting.length(in);
            if (length < 0) {
                return null;
            }
            in.skip(length);
            greeting = null;
        }
        Decoded message = rest.next();
        if (message != null && !hasRead) {
            boolean isClear =
                    rest.isCertain() || (!rest.isWeak(message) && !message.body().isEmpty());
            Unreadable.unless(isClear, "no clear message follows the greeting");
            hasRead = true;
        }
        return message;
    }

    @Override
    void chosen() {
        rest.chosen();
    }

    @Override
    boolean isCertain() {
        return rest.isCertain();
    }

    @Override
    boolean isWeak(Decoded message) {
        return rest.isWeak(message);
    }

    @Override
    boolean isBetweenMessages() {
        return hasRead && rest.isBetweenMessages();
    }

    @Override
    long heldBytes() {
        return rest.heldBytes();
    }
}
