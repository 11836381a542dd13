package raft.harness.real.compose;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import tools.jackson.databind.json.JsonMapper;

final class ServiceSettingsTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    "runtime": "runc", "devices": [], "cap_add": ["IPC_LOCK"] | ``
                    "secrets": ["onDisk"]               | ``
                    "devices": ["/dev/fuse"]            | a has the setting 'devices'
                    "pid": "host"                       | a has the setting 'pid'
                    "ipc": "service:b"                  | a shares its 'ipc'
                    "cap_add": ["CAP_SYS_ADMIN"]        | a has the capability CAP_SYS_ADMIN
                    "secrets": [{"source": "variable"}] | a has 'variable' in its secrets, which is no file
                    """)
    void namesWhatCannotBeSimulated(String settings, String obstacle) {
        String file =
                """
                {"services": {"a": {%s}},
                 "secrets": {"onDisk": {"file": "token"}, "variable": {"environment": "TOKEN"}}}
                """
                        .formatted(settings);

        assertThat(ServiceSettings.obstacle("a", JsonMapper.shared().readTree(file)))
                .isEqualTo(obstacle);
    }
}
