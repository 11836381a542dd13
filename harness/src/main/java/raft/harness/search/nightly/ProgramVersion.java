package raft.harness.search.nightly;

import com.google.common.base.Ascii;

/**
 * The state of the program that a night tests.
 *
 * @param commit with a "+" if files were changed; "" outside Git
 * @param digest a checksum of its files and images; "" in older nights
 */
public record ProgramVersion(String commit, String digest) {
    public static final ProgramVersion UNKNOWN = new ProgramVersion("", "");

    private static final int DIGITS_SHOWN = 8;

    /** Names the commit, or else the digest. Returns "" if both are unknown. */
    public String words() {
        if (!commit.isEmpty()) {
            return "commit " + commit;
        }
        return digest.isEmpty() ? "" : "digest " + Ascii.truncate(digest, DIGITS_SHOWN, "");
    }
}
