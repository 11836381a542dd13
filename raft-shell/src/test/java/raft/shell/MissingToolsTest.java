package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import raft.testing.NeedsPrograms;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Tests {@code .ci/get}, which downloads a missing JDK or Maven, and when {@code ./raft} calls it.
 * A local HTTP server provides the files.
 */
@NeedsPrograms("curl")
@Tag("slow")
final class MissingToolsTest {
    private static final String MAVEN =
            "/org/apache/maven/apache-maven/3.10.3/apache-maven-3.10.3-bin.tar.gz";

    private final Map<String, byte[]> files = new ConcurrentHashMap<>();

    @TempDir private Path folder;
    private HttpServer server;
    private String address;
    private String path = System.getenv("PATH");
    private String javaHome = System.getProperty("java.home");
    private final List<String> queries = new CopyOnWriteArrayList<>();

    @BeforeEach
    void startServer() throws Exception {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext(
                "/",
                exchange -> {
                    Optional.ofNullable(exchange.getRequestURI().getQuery())
                            .ifPresent(queries::add);
                    byte[] file = files.get(exchange.getRequestURI().getPath());
                    exchange.sendResponseHeaders(
                            file == null ? 404 : 200, file == null ? -1 : file.length);
                    if (file != null) {
                        exchange.getResponseBody().write(file);
                    }
                    exchange.close();
                });
        server.start();
        address = "http://127.0.0.1:" + server.getAddress().getPort();
        // This fake apt-get always fails, so the script has to download.
        Path installer = folder.resolve("bin/apt-get");
        Files.createDirectories(installer.getParent());
        Files.writeString(installer, "#!/bin/sh\nexit 100\n");
        assertThat(installer.toFile().setExecutable(true)).isTrue();
    }

    @AfterEach
    void stopServer() {
        server.stop(0);
    }

    @Test
    void jdkIsDownloadedAndUnpacked() throws Exception {
        byte[] archive = archive("jdk-25/bin/javac");
        offerJdk(archive, checksum("SHA-256", archive));

        assertThat(get("jdk")).endsWith("JDK 25 is in " + folder.resolve("raft-lab/jdk"));
        assertThat(folder.resolve("raft-lab/jdk/bin/javac")).isExecutable();
    }

    @Test
    void mavenIsDownloadedAndUnpacked() throws Exception {
        offerMaven();

        get("maven");

        assertThat(folder.resolve("raft-lab/maven/bin/mvn")).isExecutable();
    }

    @ParameterizedTest
    @ValueSource(strings = {"bin/mvn", "raft-lab/maven/bin/mvn"})
    void olderMavenIsReplacedOnce(String place) throws Exception {
        path = FakeMac.path(folder);
        FakeMac.program(folder.resolve(place), maven("3.9.16"));
        offerMaven();

        assertThat(verify()).contains("downloading").endsWith("3.10.3 -B verify --version");
        assertThat(verify()).isEqualTo("Apache Maven 3.10.3 -B verify --version");
    }

    @ParameterizedTest
    @ValueSource(strings = {"3.10.0", "4.0.0"})
    void mavenThatIsNewEnoughIsUsed(String version) throws Exception {
        FakeMac.program(folder.resolve("bin/mvn"), maven(version));

        assertThat(verify()).isEqualTo("Apache Maven " + version + " -B verify --version");
    }

    @Test
    void olderMavenDoesNotBuildIfTheDownloadFails() throws Exception {
        FakeMac.program(folder.resolve("bin/mvn"), maven("3.9.16"));

        assertThat(verify()).endsWith("install Maven 3.10 yourself, then try again");
    }

    @Test
    void commandThatDoesNotBuildStartsNoMaven() throws Exception {
        FakeMac.program(folder.resolve("bin/mvn"), "touch \"$XDG_CACHE_HOME/started\"");
        FakeMac.program(folder.resolve("jdk/bin/java"), "echo lab");
        FakeMac.program(folder.resolve("jdk/bin/javac"), "");
        Files.writeString(folder.resolve("jdk/release"), "JAVA_VERSION=\"25\"");
        javaHome = folder.resolve("jdk").toString();

        assertThat(run("raft", "--version")).isEqualTo("lab");
        assertThat(folder.resolve("started")).doesNotExist();
    }

    @Test
    void rootGetsTheJdkFromAptButDownloadsMaven() throws Exception {
        FakeMac.program(folder.resolve("bin/id"), "echo 0");
        FakeMac.program(folder.resolve("bin/apt-get"), "true");
        FakeMac.program(folder.resolve("bin/apt-cache"), "echo openjdk-25-jdk-headless");
        offerMaven();

        assertThat(get("jdk"))
                .hasLineCount(2)
                .endsWith("installed the package openjdk-25-jdk-headless");
        assertThat(get("maven"))
                .hasLineCount(2)
                .endsWith("Maven 3.10 is in " + folder.resolve("raft-lab/maven"));
    }

    @Test
    void damagedDownloadIsNotUsed() throws Exception {
        byte[] archive = archive("jdk-25/bin/javac");
        offerJdk(archive, checksum("SHA-256", new byte[] {1}));

        assertThat(get("jdk")).contains("its checksum is wrong; install JDK 25 yourself");
        assertThat(folder.resolve("raft-lab")).isEmptyDirectory();
    }

    @Test
    void macGetsItsOwnJdkWithoutGnuTools() throws Exception {
        byte[] archive = archive("jdk-25/Contents/Home/bin/javac");
        offerJdk(archive, checksum("SHA-256", archive));
        path = FakeMac.path(folder);

        assertThat(get("jdk")).endsWith("JDK 25 is in " + folder.resolve("raft-lab/jdk"));
        assertThat(queries)
                .containsExactly("architecture=aarch64&image_type=jdk&os=mac&vendor=eclipse");
    }

    @Test
    void macGetsALinuxRuntimeForTheEnginesProcessor() throws Exception {
        byte[] archive = archive("jdk-25-jre/bin/java");
        offerJdk(archive, checksum("SHA-256", archive));
        path = FakeMac.path(folder);

        get("jre-linux-amd64");

        assertThat(folder.resolve("raft-lab/jre-linux-amd64/bin/java")).isExecutable();
        assertThat(queries)
                .containsExactly("architecture=x64&image_type=jre&os=linux&vendor=eclipse");
    }

    /** Returns a script that prints its version and its arguments. */
    private static String maven(String version) {
        return "echo Apache Maven " + version + " \"$@\"";
    }

    private void offerMaven() throws Exception {
        byte[] archive = archive("apache-maven-3.10.3/bin/mvn", maven("3.10.3"));
        files.put(MAVEN, archive);
        files.put(
                MAVEN + ".sha512",
                checksum("SHA-512", archive).getBytes(StandardCharsets.US_ASCII));
    }

    private void offerJdk(byte[] archive, String checksum) {
        files.put("/jdk.tar.gz", archive);
        files.put(
                "/v3/assets/latest/25/hotspot",
                """
                [ { "binary": { "installer": { "checksum": "00", "link": "jdk.pkg" }, "package": {
                  "checksum": "%s",
                  "checksum_link": "%s/jdk.tar.gz.sha256.txt",
                  "link": "%s/jdk.tar.gz"
                } } } ]
                """
                        .formatted(checksum, address, address)
                        .getBytes(StandardCharsets.UTF_8));
    }

    private byte[] archive(String program) throws Exception {
        return archive(program, "");
    }

    /** Returns an archive that contains one program. */
    private byte[] archive(String program, String script) throws Exception {
        Path content = folder.resolve("content");
        FakeMac.program(content.resolve(program), script);
        Path archive = folder.resolve("archive.tar.gz");
        String top = Path.of(program).getName(0).toString();
        CommandRun.lines("tar", "-C", content.toString(), "-czf", archive.toString(), top);
        return Files.readAllBytes(archive);
    }

    private static String checksum(String algorithm, byte[] bytes) throws Exception {
        return HexFormat.of().formatHex(MessageDigest.getInstance(algorithm).digest(bytes));
    }

    private String get(String tool) throws Exception {
        return run(".ci/get", tool);
    }

    /** Runs a command that only calls Maven once. */
    private String verify() throws Exception {
        return run("raft", "dev", "verify", "--version");
    }

    /** Runs a script of the lab and returns its output. */
    private String run(String script, String... arguments) throws Exception {
        ProcessBuilder builder =
                new ProcessBuilder(CommandRun.HOME.resolve(script).toString())
                        .redirectErrorStream(true);
        builder.command().addAll(List.of(arguments));
        builder.environment().keySet().removeAll(List.of("RAFT_NOT_PACKAGED", "SUDO_UID"));
        builder.environment().put("RAFT_NO_BUILD", "1");
        builder.environment().put("JAVA_HOME", javaHome);
        builder.environment().put("PATH", folder.resolve("bin") + ":" + path);
        builder.environment().put("XDG_CACHE_HOME", folder.toString());
        builder.environment().put("RAFT_JDK_API", address);
        builder.environment().put("RAFT_MAVEN_REPOSITORY", address);
        Process running = builder.start();
        String said = new String(running.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        running.waitFor();
        return said.strip();
    }
}
