package raft.shell.init;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import raft.harness.support.files.ShellWords;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;

@Tag("slow")
final class DrafterTest {
    private static final String GO_MAIN = "package main\n\nfunc main() {}\n";
    private static final String THREE_LINES =
            """
            ./kv -id 1 -raft :9001 -http :8001 -peers :9002,:9003
            ./kv -id 2 -raft :9002 -http :8002 -peers :9001,:9003
            ./kv -id 3 -raft :9003 -http :8003 -peers :9001,:9002
            """;
    private static final String THEIR_TEMPLATE =
            "./kv -id {number} -raft :{9001+index} -http :{8001+index} -peers"
                    + " {peers::{9001+index}}";
    private static final String COMPOSE =
            """
            x-node: &node
              build: .
              ports: ["${RAFT:-9000}:9000", "8080"]
            services:
              grafana: {image: grafana, ports: ["3000:3000"]}
              kv-1: {<<: *node, command: [--id=1, --raft-port=9000, --http-port=8080]}
              kv-2: {<<: *node, command: [--id=2, --raft-port=9000, --http-port=8080]}
              kv-3: {<<: *node, command: [--id=3, --raft-port=9000, --http-port=8080]}
            """;

    @TempDir private Path folder;

    private void write(String name, String text) throws IOException {
        Files.createDirectories(folder.resolve(name).getParent());
        Files.writeString(folder.resolve(name), text);
    }

    private void writeGo(String name, String text) throws IOException {
        write("go.mod", "module example/kv\n");
        write("cmd/client/main.go", GO_MAIN);
        write("cmd/server/main.go", GO_MAIN);
        write(name, text);
    }

    private Draft draft() {
        return new Drafter(folder).draft();
    }

    /** Returns the words that a later command reads from the file. */
    private List<String> options() {
        return ShellWords.split(draft().text());
    }

    private void assertRun(String run, String port, int nodes) {
        assertThat(options())
                .containsExactly("--run", run, "--port", port, "--nodes", Integer.toString(nodes));
    }

    @Test
    void differencesBecomePlaceholdersAndEachGuessIsMarked() throws IOException {
        writeGo(
                "README.md",
                "./kv -id 1 -http :8001\n" + THREE_LINES + THREE_LINES.replace("kv", "client"));

        assertRun(THEIR_TEMPLATE, "{8001+index}", 3);
        assertThat(draft().build()).isEqualTo("go build -o kv ./cmd/server");
        assertThat(draft().text())
                .contains("README.md:2")
                .doesNotContainPattern("(?m)^(?!# Guess).*\n--");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "$ $0",
                "node: $0",
                "* Run `$0`, don't wait",
                "nohup $0 > out.log 2>&1 &",
                "\t@$0 # one",
                "me@box:~/kv$ $0",
                "tmux split-window '$0; read'"
            })
    void theSurroundingsOfACommandDoNotMatter(String form) throws IOException {
        writeGo(
                "README.md",
                THREE_LINES
                        .lines()
                        .map(line -> form.replace("$0", line))
                        .collect(Collectors.joining("\n\n")));
        assertRun(THEIR_TEMPLATE, "{8001+index}", 3);
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16", "windows-1252"})
    void aReadmeMayComeFromAnyEditor(String charset) throws IOException {
        writeGo("readme.txt", "");
        String text = "Café\n" + THREE_LINES.replace(" -http", " \\\n  -http");
        Files.writeString(
                folder.resolve("readme.txt"), text.replace("\n", "\r\n"), Charset.forName(charset));
        assertRun(THEIR_TEMPLATE, "{8001+index}", 3);
    }

    @Test
    void oneLineWithItsPeersStandsForAll() throws IOException {
        writeGo("README.md", THREE_LINES.lines().findFirst().orElseThrow());
        assertRun(THEIR_TEMPLATE, "{8001+index}", 3);
    }

    @Test
    void aReadmeMayShowOnlyArgumentsOrLetters() throws IOException {
        writeGo("README.md", THREE_LINES.replace("./kv ", ""));
        assertRun(THEIR_TEMPLATE.replace("kv", "bin/server"), "{8001+index}", 3);

        write("README.md", ".\\kv.exe nodeA\n.\\kv.exe nodeB\ncurl localhost:8001/a");
        assertRun(
                "case {index} in 0) exec ./kv nodeA ;; 1) exec ./kv nodeB ;; esac",
                "{8001+index}",
                2);
    }

    @Test
    void aScriptIsFollowedButNotRun() throws IOException {
        writeGo(
                "scripts/up.sh",
                """
                ROOT="$(cd "$(dirname "$0")/.." && pwd)"
                X=$(touch FOLDER/ran)
                PORTS=(7000 7010 7020 7030 7040)
                start() {
                  local id=$1
                  ID=$((id + 1)) go run "$ROOT/cmd/server" --port "${PORTS[$id]}" --data-dir data/$id &
                }
                for i in $(seq 0 ${LAST:-4}); do
                  rm -rf data/$i; start $i
                done
                """
                        .replace("FOLDER", folder.toString()));

        assertRun(
                "ID={number} ./bin/server --port {7000+10*index} --data-dir {data}/",
                "{7000+10*index}",
                5);
        assertThat(folder.resolve("ran")).doesNotExist();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "for i in $(seq 3); do",
                "N=4; for ((i = 1; i < N; i++)); do",
                "(cd cmd && make); for i in 1 2 3; do",
                "V := $(V) A=0\nB=-e$(V)\nfor i in {1..3}; do"
            })
    void loopsHaveManyForms(String loop) throws IOException {
        writeGo("up.sh", loop + " ./kv --cert-dir env --port $((8000+i)) & done");
        assertRun("./kv --cert-dir env --port {8001+index}", "{8001+index}", 3);
    }

    @Test
    void aFounderWithoutANumberIsANode() throws IOException {
        writeGo("compose.yml", COMPOSE.replace("kv-1", "leader").replace("8080", "80"));
        assertThat(options()).endsWith("--services", "kv-2,kv-3,leader", "--port", "80");
    }

    @Test
    void aScriptNeedsNoPermissionButABuild() throws IOException {
        writeGo("README.md", "./node.sh 8001\n./node.sh 8002\n");
        write("node.sh", "#!/usr/bin/env bash\n");
        assertRun("bash ./node.sh {8001+index}", "{8001+index}", 2);
        assertThat(draft().build()).startsWith("go build");
    }

    @Test
    void theStateOfAnEarlierTrialIsNoticed() throws IOException {
        writeGo("data/store.go", "");
        assertThat(new Drafter(folder).oldState()).isEmpty();
        write("data/node0/log", "");
        assertThat(new Drafter(folder).oldState()).hasValue("data/node0/log");
    }

    @Test
    void nodesThatJoinWaitForTheFounder() throws IOException {
        writeGo(
                "README.md",
"""
./kv -id n0
./kv -id n1 -addr :8001 -join :8000
./kv -id n2 -addr :8002 -join :8000
""");
        assertThat(options().get(1))
                .startsWith("case {index} in 0) exec ./kv -id n0 ;; *)")
                .contains("sleep")
                .endsWith("exec ./kv -id n{index} -addr :{8000+index} -join :8000 ;; esac");
        assertThat(options()).containsSequence("--port", "{8000+index}");
    }

    @Test
    void linesWithoutAPatternStayAsTheyAre() throws IOException {
        write("src/kv.py", "");
        write("README.md", "cd src\npython kv.py red 5000\npython kv.py 'a;b' 5001\n");
        assertRun(
                "case {index} in 0) cd src && exec python3 kv.py red 5000 ;; 1) cd src && exec"
                        + " python3 kv.py \"a;b\" 5001 ;; esac",
                "{5000+index}",
                2);
    }

    @Test
    void peersMayBeRepeatedFlagsAndThePortMayBeInAFile() throws IOException {
        writeGo(
                "Procfile",
                "a: ./kv 1.json -p 2 -p 3\nb: ./kv 2.json -p 1 -p 3\nc: ./kv 3.json -p 1 -p 2\n");
        for (int i = 1; i <= 3; i++) {
            write(
                    i + ".json",
                    "{\"raft_port\": 900%d, \"api\": \"localhost:800%<d\"}".formatted(i));
        }
        assertRun("./kv {number}.json {peers :-p {number}}", "{8001+index}", 3);
    }

    @Test
    void aComposeFileComesFirstAndOffersACommand() throws IOException {
        writeGo("deploy/compose.yaml", COMPOSE);
        assertThat(options())
                .containsExactly(
                        "--compose",
                        "deploy/compose.yaml",
                        "--services",
                        "kv-1,kv-2,kv-3",
                        "--port",
                        "8080");
        assertThat(draft().text())
                .contains("# --run './bin/server --id={number} ", "# --env 'HOSTNAME=kv-{number}'");
        assertThat(
                        ShellWords.split(
                                new Drafter(folder).ofComposeFile("deploy/compose.yaml").text()))
                .containsExactly("--compose", "deploy/compose.yaml");
    }

    @Test
    void aComposeFileThatTheLabWouldRefuseIsNotUsed() throws IOException {
        writeGo("compose.yml", COMPOSE.replace("build: .", "network_mode: host"));
        assertThat(options()).startsWith("--run");
        assertThat(draft().remark()).contains("compose.yml", "network_mode: host");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "services: [",
                "- 1",
                "services: {db: {image: a}}",
                "services: &a {n1: *a, n2: *a}"
            })
    void aComposeFileWithoutAClusterIsIgnored(String text) throws IOException {
        writeGo("compose.yml", text);
        var drafter = new Drafter(folder);
        assertThat(ShellWords.split(drafter.draft().text()))
                .startsWith("--run", "./bin/server {index}");
        assertThat(drafter.skipped()).containsOnlyKeys("compose.yml");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "services:\\n  a:\\n\\tbuild: . | line 3 is not valid YAML",
                "include: [gone.yml] | gone.yml is not in this folder",
                "include: [compose.yml] | goes round in a circle",
                "services: {a: {extends: a}} | goes round in a circle",
                "services: {e1: {image: etcd}, e2: {image: etcd}} | add --compose compose.yml"
            })
    void aSkippedComposeFileHasItsReason(String text, String reason) throws IOException {
        writeGo("compose.yml", text.translateEscapes());
        var drafter = new Drafter(folder);
        drafter.draft();
        assertThat(drafter.skipped().get("compose.yml")).contains(reason);
    }

    @ParameterizedTest
    @ValueSource(strings = {"WEB=9090", "export WEB='9090' # ours", "A=90\r\nWEB=\"${A}90\"\r\n"})
    void composeVariablesComeFromDotEnvButSecretsStayThere(String variables) throws IOException {
        writeGo(
                "deploy/compose.yml",
                COMPOSE.replace("--http-port=8080", "'--http-port=${WEB:-1}'")
                        .replace("\"8080\"", "$WEB")
                        .replace("build: .", "build: .\n  environment: {LOGIN: $DB_PASSWORD}"));
        write("deploy/.env", "DB_PASSWORD=sesame\n" + variables);
        assertThat(options()).endsWith("--port", "9090");
        assertThat(draft().text()).contains("--http-port=").doesNotContain("sesame");
    }

    @Test
    void includedAndExtendedServicesAreNodes() throws IOException {
        writeGo("compose.yml", "include: [{path: parts/nodes.yml}]");
        write(
                "parts/base.yml",
                "services: {node: {image: kv, ports: ['${P}'], command: '--http ${P}'}}");
        write("parts/.env", "P=8123");
        write(
                "parts/nodes.yml",
                "services: {a: &a {extends: {file: base.yml, service: node}}, b: *a}");
        assertThat(options()).containsExactly("--compose", "compose.yml", "--port", "8123");
    }

    @Test
    void anOverrideFileChangesItsBase() throws IOException {
        writeGo("compose.yml", COMPOSE.replace("build: .", "network_mode: host"));
        write(
                "compose.override.yml",
                """
                x-ours: &ours
                  network_mode: !reset null
                  ports: !override ["8181"]
                  command: [--http-port=8181]
                services: {grafana: !reset null, kv-1: *ours, kv-2: *ours, kv-3: {<<: *ours}}
                """);
        assertThat(options())
                .containsExactly("--compose", "compose.override.yml", "--port", "8181");
    }

    @Test
    void aWellKnownStoreIsTestedIfTheProjectHasNoOwn() throws IOException {
        write("compose.yml", COMPOSE.replace("build: .", "image: bitnami/etcd:3"));
        assertThat(options()).startsWith("--compose", "compose.yml");
    }

    @Test
    void replicasAreExplained() throws IOException {
        write("compose.yml", "services: {node: {image: kv, deploy: {replicas: 3}}}");
        assertThat(draft().remark()).contains("one service for each node");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "go.mod | module a/kv | main.go | func main() { flag.Int(\"node-id\" | ./bin/kv"
                        + " --node-id {number} | go build",
                "pom.xml | x | src/a/Kv.java | package a; void main() | java -cp"
                        + " \"target/classes:target/dependency/*\" a.Kv {index} | mvn",
                "build.gradle | x | src/Kv.kt | fun main() | java -cp \"build/libs/*\" KvKt {index}"
                        + " | gradle",
                "Cargo.toml | name = \"kv\" | src/main.rs | fn main() | ./target/release/kv {index}"
                        + " | cargo",
                "CMakeLists.txt | add_executable(kv a.cc) | a.cc | \"--port=\" | ./build/kv"
                        + " --port={port} | cmake",
                "client.py | __main__ | kv.py | __main__ | python3 kv.py {index} | ''",
                "package.json | {} | kv.js | process.argv | node kv.js {index} | ''"
            })
    void withoutLinesTheMainProgramIsUsed(
            String file, String text, String source, String code, String run, String build)
            throws IOException {
        write(file, text);
        write(source, code);
        assertRun(run, "{7000+index}", 3);
        assertThat(draft().build()).startsWith(build);
    }

    @Test
    void scriptsThatGrowWithoutEndAndLinksInACircleEnd() throws IOException {
        write(
                "a.sh",
                "f() {\n"
                        + "f; ".repeat(50)
                        + "\n}\nA=$B$B$B\nB=$A$A$A\nfor i in {1..99999}; do f $A; done\n");
        Files.createSymbolicLink(folder.resolve("again"), folder);
        assertThat(draft().text()).contains("found no main program");
    }

    /** Returns assignments of which each repeats the previous variable. */
    private static String growing(String reference, int factor, int count) {
        var lines = new StringBuilder("V0=aaaaaaaaaa\n");
        for (int i = 1; i <= count; i++) {
            lines.append("V%d=%s\n".formatted(i, reference.formatted(i - 1).repeat(factor)));
        }
        return lines.toString();
    }

    private void assertSkippedForItsVariables(String file) {
        var drafter = new Drafter(folder);
        var _ = drafter.draft();
        assertThat(drafter.skipped()).containsEntry(file, TextAllowance.REASON);
    }

    @ParameterizedTest
    @ValueSource(strings = {"${V%d}", "$V%d", "${NONE:-${V%d}}", "${V0:+${V%d}}"})
    void aComposeFileIsSkippedIfItsVariablesMultiply(String reference) throws IOException {
        write(".env", growing(reference, 10, 11));
        write("compose.yml", COMPOSE);

        assertSkippedForItsVariables("compose.yml");
    }

    @Test
    void aComposeFileIsSkippedIfTheVariablesOfAnIncludeMultiply() throws IOException {
        write("more.env", growing("${V%d}", 2, 60));
        write("nodes.yml", COMPOSE);
        write("compose.yml", "include: [{path: nodes.yml, env_file: more.env}]");

        assertSkippedForItsVariables("compose.yml");
    }

    @ParameterizedTest
    @ValueSource(strings = {"{command: '$V3 $V3 $V3'}", "{extends: base}"})
    void aComposeFileIsSkippedIfManyServicesRepeatALargeValue(String service) throws IOException {
        write(".env", growing("${V%d}", 10, 3));
        var text = new StringBuilder("services:\n  base: {command: '$V3 $V3 $V3'}\n");
        for (int i = 0; i < 190; i++) {
            text.append("  n%d: %s\n".formatted(i, service));
        }
        write("compose.yml", text.toString());

        assertSkippedForItsVariables("compose.yml");
    }

    @Test
    void aLargeValueOrAVariableThatNamesItselfSkipsNoComposeFile() throws IOException {
        write(".env", growing("${V%d}", 10, 3) + "A=${B}${A}\nB=${A:-${B}}\n");
        write("compose.yml", COMPOSE.replace("build: .", "build: .\n  labels: [$V3, $A, $B]"));

        assertThat(options()).startsWith("--compose", "compose.yml");
    }

    @ParameterizedTest
    @ValueSource(strings = {"run.sh", "Makefile", "Procfile", "README.md"})
    void aScriptIsSkippedIfItsVariablesMultiply(String file) throws IOException {
        writeGo(file, growing("${V%d}", 10, 11) + THREE_LINES.replace("-id", "$V11 -id"));

        assertSkippedForItsVariables(file);
    }

    @Test
    void aScriptIsSkippedIfManyCommandsInheritLargeVariables() throws IOException {
        var text = new StringBuilder(growing("${V%d}", 10, 2));
        for (int i = 0; i < 100; i++) {
            text.append("export E%d=$V2\n".formatted(i));
        }
        writeGo("run.sh", text + THREE_LINES.repeat(100));

        assertSkippedForItsVariables("run.sh");
    }

    @Test
    void aLongVariableHidesNoStartLineThatDoesNotUseIt() throws IOException {
        writeGo("run.sh", growing("${V%d}", 10, 3) + THREE_LINES);

        assertRun(THEIR_TEMPLATE, "{8001+index}", 3);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    true  | go.mod | require google.golang.org/grpc v1.70.0
                    false | go.mod | require google.golang.org/grpc v1.70.0 // indirect
                    false | go.mod | require google.golang.org/protobuf v1.36.0
                    true  | rpc/kv.go | import rpc "google.golang.org/grpc"
                    false | rpc/kv.go | // import "google.golang.org/grpc"
                    true  | pom.xml | <groupId>io.grpc</groupId>
                    false | pom.xml | <!-- <groupId>io.grpc</groupId> -->
                    false | pom.xml | <description>Raft without gRPC</description>
                    true  | kv/build.gradle.kts | implementation("io.grpc:grpc-stub:1.70.0")
                    true  | Kv.java | import io.grpc.ServerBuilder;
                    true  | Cargo.toml | tonic = "0.12"
                    false | Cargo.toml | prost = "0.13" # no gRPC
                    true  | src/kv.rs | use tonic::transport::Server;
                    true  | CMakeLists.txt | find_package(gRPC CONFIG REQUIRED)
                    true  | kv.cc | #include <grpcpp/grpcpp.h>
                    true  | Kv.csproj | <PackageReference Include="Grpc.AspNetCore" />
                    true  | Kv.cs | using Grpc.Core;
                    true  | requirements.txt | grpcio==1.70.0
                    true  | kv.py | import os, grpc
                    false | kv.py | import kv_pb2  # not grpc
                    true  | package.json | {"dependencies": {"@grpc/grpc-js": "1"}}
                    true  | kv.js | const grpc = require('@grpc/grpc-js')
                    true  | kv.ts | import * as grpc from "@grpc/grpc-js"
                    false | README.md | We may use gRPC later.
                    """)
    void onlyADependencyOrAnImportShowsTheUseOfGrpc(boolean uses, String file, String line)
            throws IOException {
        writeGo(file, line + "\n");

        assertThat(new Drafter(folder).usesGrpc()).isEqualTo(uses);
    }

    @Test
    void aProtoFileWithoutSourcesStandsForGrpc() throws IOException {
        write("kv.proto", "service KV {}");

        assertThat(new Drafter(folder).usesGrpc()).isTrue();
    }

    @Test
    void anUnusedProtoFileDoesNotHideNetRpc() throws IOException {
        writeGo("kv.go", "import \"net/rpc\"");
        write("later.proto", "service KV {}");
        assertThat(new Drafter(folder).needsGoClient()).isTrue();

        write("api.go", "import \"google.golang.org/grpc\"");
        assertThat(new Drafter(folder).needsGoClient()).isFalse();
    }
}
