package raft.harness.clients.program;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The HTTP headers for a store that demands a login. They come from the environment, so that no
 * saved run and no printed command has them. The kit for Python reads the same variable.
 */
final class SecretHeaders {
    static final String VARIABLE = "RAFT_HTTP_HEADERS";

    private SecretHeaders() {}

    /**
     * Parses the variable's text: one header in each line.
     *
     * @throws IOException with one sentence, which does not show the text
     */
    static Map<String, String> parse(String text) throws IOException {
        Map<String, String> headers = new LinkedHashMap<>();
        List<String> lines = text.lines().map(String::strip).toList();
        for (int i = 0; i < lines.size(); i++) {
            String line = lines.get(i);
            if (line.matches("[\\w-]+:[\\t -~]*")) {
                int colon = line.indexOf(':');
                headers.put(line.substring(0, colon), line.substring(colon + 1).strip());
            } else if (!line.isEmpty()) {
                throw new IOException(
                        "line %d of $%s is not a header; write one in each line, such as 'Authorization: Bearer TOKEN'"
                                .formatted(i + 1, VARIABLE));
            }
        }
        return headers;
    }

    static Map<String, String> ofEnvironment() throws IOException {
        return parse(System.getenv().getOrDefault(VARIABLE, ""));
    }
}
