package raft.harness.support.files;

import java.nio.file.Path;
import java.util.regex.Pattern;

/** Renames copies of a node's files, so that CI can upload a run and any system can unpack it. */
public final class UploadablePath {
    /**
     * GitHub refuses a whole artifact if one path has such a character. The percent sign counts
     * only if it looks like one of their codes, so that two files never get the same name.
     */
    private static final Pattern REFUSED =
            Pattern.compile("[\":<>|*?\\r\\n]|%(?=22|3[ACEF]|7C|2A|0[AD]|25)");

    private UploadablePath() {}

    /** Writes each refused character as in a URL: "a:1" becomes "a%3A1". */
    public static Path of(Path relative) {
        return Path.of(
                REFUSED.matcher(relative.toString())
                        .replaceAll(found -> "%%%02X".formatted((int) found.group().charAt(0))));
    }
}
