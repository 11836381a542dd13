package raft.harness.real.docker.engine;

/** The name of an image, as in {@code [REGISTRY/]PATH[:TAG][@DIGEST]}. */
record ImageName(String text) {
    private static final String HUB = "docker.io";

    /** Returns the name without tag and digest. */
    String repository() {
        // The client library refuses the old name of Docker Hub.
        return text.replaceFirst("@.*", "")
                .replaceFirst(":[^:/]*$", "")
                .replaceFirst("^index\\.(?=docker\\.io/)", "");
    }

    /** Returns the digest or the tag. Never returns "", which asks an engine for all tags. */
    String version() {
        if (text.contains("@")) {
            return text.substring(text.indexOf('@') + 1);
        }
        return text.matches(".*:[^:/]+") ? text.substring(text.lastIndexOf(':') + 1) : "latest";
    }

    /** Returns the registry's host, with its port if the name has one. */
    String registry() {
        String first = text.substring(0, Math.max(0, text.indexOf('/')));
        return first.matches(".*[.:].*|localhost") ? first : HUB;
    }

    boolean isOnHub() {
        return registry().equals(HUB) || registry().equals("index." + HUB);
    }

    @Override
    public String toString() {
        return text;
    }
}
