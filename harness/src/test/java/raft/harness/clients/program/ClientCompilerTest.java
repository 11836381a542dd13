package raft.harness.clients.program;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

@Tag("slow")
final class ClientCompilerTest {
    @TempDir private Path folder;

    private Program client(String source) throws IOException {
        Path file = Files.writeString(folder.resolve("Client.java"), source);
        return Kits.around(Kits.client(file + " hello"), folder);
    }

    @Test
    void aCompiledClientKeepsItsNameItsArgumentsAndTheKit() throws IOException {
        Program compiled =
                ClientCompiler.compiled(
                        client(
                                "void main(String[] words) { IO.print(words[0] +"
                                        + " raftlab.RaftLab.class.getSimpleName()); }"),
                        folder);
        assertThat(compiled.name()).isEqualTo("java Client.java");
        Files.delete(folder.resolve("Client.java"));
        assertThat(new ProcessBuilder(compiled.launched()).start().getInputStream())
                .hasContent("helloRaftLab");
        assertThat(folder).isEmptyDirectory();
    }

    @ParameterizedTest
    @ValueSource(strings = {"class Client {", "class First { void main() {} } class Client {}"})
    void anyOtherClientIsLeftToJava(String source) throws IOException {
        Program client = client(source);
        assertThat(ClientCompiler.compiled(client, folder)).isEqualTo(client);
    }
}
