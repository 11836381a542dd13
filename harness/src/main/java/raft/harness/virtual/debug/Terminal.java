package raft.harness.virtual.debug;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;

/**
 * Where the user talks to a debugger.
 *
 * @param in without a buffer, because a debugger's own process may read the next line
 * @param sentences receives the lab's own words
 * @param lending is called before another program takes the terminal, and with it Ctrl-C
 */
public record Terminal(
        InputStream in, PrintStream out, Consumer<String> sentences, Runnable lending) {
    void say(String sentence) {
        sentences.accept(sentence);
    }

    void print(byte[] text) {
        out.writeBytes(text);
        out.flush();
    }

    /** Returns a line with its end, or as much of it as fits; nothing at the end of the input. */
    byte[] read(int sizeMax) throws IOException {
        var line = new ByteArrayOutputStream();
        for (int next = 0; next != '\n' && line.size() < sizeMax && (next = in.read()) >= 0; ) {
            line.write(next);
        }
        return line.toByteArray();
    }

    /** Returns "" at the end of the input. */
    String readLine() throws IOException {
        return new String(read(Integer.MAX_VALUE), StandardCharsets.UTF_8);
    }
}
