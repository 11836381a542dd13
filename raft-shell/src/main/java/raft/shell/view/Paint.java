package raft.shell.view;

/** Colours text, or leaves it plain. A role has the same colour everywhere. */
public final class Paint {
    public static final Paint PLAIN = new Paint(false);
    public static final Paint COLOUR = new Paint(true);

    /** Blue, orange, green, pink, yellow and teal, from the palette of 256 colours. */
    private static final String[] TERMS = {"75", "215", "114", "176", "228", "80"};

    private final boolean on;

    private Paint(boolean on) {
        this.on = on;
    }

    public static Paint of(boolean colour) {
        return colour ? COLOUR : PLAIN;
    }

    /** Colours a text by a node's role; an unknown role is red. */
    public String role(String role, String text) {
        return switch (role) {
            case "leader" -> sgr("1;32", text);
            case "candidate", "pre-candidate" -> sgr("33", text);
            case "follower" -> sgr("36", text);
            default -> sgr("31", text);
        };
    }

    public String good(String text) {
        return sgr("32", text);
    }

    public String bad(String text) {
        return sgr("1;31", text);
    }

    public String unsure(String text) {
        return sgr("33", text);
    }

    public String strong(String text) {
        return sgr("1", text);
    }

    public String dim(String text) {
        return sgr("2", text);
    }

    public String inverse(String text) {
        return sgr("7", text);
    }

    /**
     * Colours a part of a log by its term; consecutive terms get different colours.
     *
     * @param filled true to colour the background, false to colour the letters
     */
    public String term(long term, String text, boolean filled) {
        String colour = TERMS[(int) (term % TERMS.length)];
        return sgr(filled ? "30;48;5;" + colour : "38;5;" + colour, text);
    }

    private String sgr(String code, String text) {
        return on ? "\u001b[" + code + "m" + text + "\u001b[0m" : text;
    }
}
