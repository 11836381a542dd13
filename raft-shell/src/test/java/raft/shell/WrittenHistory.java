package raft.shell;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A short history for a test. Operation N is that of client N, and runs in second N.
 *
 * @param operations separated by semicolons. Each is "KEY FUNCTION ARGUMENT [RESULT]", with JSON
 *     values. The key "-" stands for none, and the result "refused" for a cas that failed
 */
record WrittenHistory(String model, String operations) {
    private static final String EVENT =
            """
            {"index":%d,"time":%d,"process":%d,"type":"%s","f":"%s","key":%s,"value":%s}
            """;

    Path save(Path file) throws IOException {
        var text =
                new StringBuilder(
                        """
                        {"schema":1,"run":"r","workload":"w","model":"%s","nodes":["n1"],"seed":1}
                        """
                                .formatted(model));
        int number = 0;
        for (String operation : operations.split("; ", -1)) {
            String[] words = operation.split(" ", -1);
            String key = words[0].equals("-") ? "null" : '"' + words[0] + '"';
            String last = words[words.length - 1];
            boolean isRefused = last.equals("refused");
            long nanos = number * 1_000_000_000L + 100_000_000;
            text.append(
                    EVENT.formatted(2 * number, nanos, number, "invoke", words[1], key, words[2]));
            text.append(
                    EVENT.formatted(
                            2 * number + 1,
                            nanos + 2_500_000,
                            number,
                            isRefused ? "fail" : "ok",
                            words[1],
                            key,
                            isRefused ? words[2] : last));
            number++;
        }
        return Files.writeString(file, text);
    }
}
