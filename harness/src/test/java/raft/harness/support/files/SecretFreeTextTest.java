package raft.harness.support.files;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.List;

final class SecretFreeTextTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "node --db postgres://app:%s@db/main --sync",
                "redis://:%s@a:1,redis://sync",
                "http://db/read?token=%s&sync=1",
                "node --password %s --sync",
                "node --password='%s and more' --sync",
                "redis-server --requirepass %s --appendfsync always",
                "java -Ddb.password=%s Node sync",
                "DB_PASSWORD=%s exec node --sync",
                "host=db;Password=%s;sync=1",
                "curl -H 'Authorization: Bearer %s' sync",
                "{\"apiKey\":\"%s\",\"sync\":true}",
                "<password>%s</password><sync/>",
                "${DB_PASSWORD:-%s} sync"
            })
    void aCommandLosesItsSecretAndKeepsTheRest(String command) {
        assertThat(SecretFreeText.ofCommand(command.formatted("one")))
                .isEqualTo(SecretFreeText.ofCommand(command.formatted("an0ther,l@nger")))
                .contains("sync");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "password: %s\nsync: 1",
                "  - DB_PASSWORD=%s\n  - sync",
                "db.password = %s\nsync = 1",
                "token = \"%s\" # sync",
                "requirepass %s\nappendfsync always",
                "key: |\n  -----BEGIN PRIVATE KEY-----\n  %s\n  -----END PRIVATE KEY-----\nsync: 1"
            })
    void settingsLoseTheirSecretAndKeepTheRest(String text) {
        assertThat(SecretFreeText.ofSettings(text.formatted("one")))
                .isEqualTo(SecretFreeText.ofSettings(text.formatted("two more words")))
                .contains("sync");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "node --auth off --token-ttl 5 --password-file pw.txt",
                "node --auth --sync",
                "--peers tcp://a:7000,n2@b:7000 --at auth:8080",
                "TOKEN=$(cat token) PASSWORD=$OTHER node --token {index}",
                "echo \"password: \"; sync; echo \"done\"",
                "secrets:\n  - db\nauth: {mode: strict}"
            })
    void aTextWithoutSecretsStaysAsItIs(String text) {
        assertThat(SecretFreeText.ofSettings(text)).isEqualTo(text);
    }

    @Test
    void aSecretMayBeAWordOfItsOwn() {
        assertThat(SecretFreeText.ofWords(List.of("--token", "a b", "--pass=c d", "--sync", "1")))
                .containsExactly("--token", "", "--pass=", "--sync", "1");
    }

    @Test
    void aLongTextOverflowsNoStack() {
        String text = "password=" + "a,".repeat(200_000) + " x://a:" + "b@".repeat(200_000);

        assertThat(SecretFreeText.ofCommand(text)).startsWith("password=");
    }
}
