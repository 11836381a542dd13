package raft.harness.clients.program;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

final class PythonImportsTest {
    @TempDir private Path folder;

    private String need(String text) throws IOException {
        return new PythonImports(Files.writeString(folder.resolve("client.py"), text)).need();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    import http.client, json as j           | ''
                    from raftlab import serve               | ''
                    import json, redis                      | imports redis
                    from kazoo.client import KazooClient    | imports kazoo
                    if True: import subprocess              | imports subprocess
                    import raftlab_grpc                     | imports raftlab_grpc
                    import sys; sys.path.append("..")       | uses sys.path
                    """)
    void namesWhatOnlyThisMachineHas(String text, String need) throws IOException {
        assertThat(need(text)).isEqualTo(need);
    }

    @Test
    void followsTheModulesBesideTheClient() throws IOException {
        Files.writeString(folder.resolve("wire.py"), "import client\r\nimport grpc\r\n");

        assertThat(need("import wire\n")).isEqualTo("imports grpc");
    }
}
