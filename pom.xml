<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd"
         child.project.url.inherit.append.path="false">
  <modelVersion>4.0.0</modelVersion>

  <groupId>raftlab</groupId>
  <artifactId>raftlab</artifactId>
  <version>0.5.0</version>
  <packaging>pom</packaging>
  <name>Raft lab</name>
  <url>${release.home}</url>
  <scm child.scm.url.inherit.append.path="false" child.scm.connection.inherit.append.path="false">
    <url>${release.home}</url>
    <connection>scm:git:${release.home}.git</connection>
  </scm>
  <developers>
    <developer><name>The Raft lab's maintainers</name><url>${release.home}</url></developer>
  </developers>

  <modules>
    <module>raft-node</module>
    <module>harness/checker</module>
    <module>harness/checker-junit</module>
    <module>harness/client-kit</module>
    <module>harness</module>
    <module>raft-shell</module>
    <module>raft-shell/bench</module>
  </modules>

  <properties>
    <maven.compiler.release>25</maven.compiler.release>
    <!-- Address of the project's repository, without .git. A release must set it. -->
    <release.home/>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <!-- A fixed timestamp makes the jars reproducible, so images are rebuilt only when code changes. -->
    <project.build.outputTimestamp>2026-01-01T00:00:00Z</project.build.outputTimestamp>
    <errorprone.version>2.54.0</errorprone.version>
    <!-- Turned off: style checks (names, summaries, nested imports), and the warning about arrays in records. The inner loops of the
         checker use such records and never compare them. -->
    <errorprone.off>-Xep:MissingSummary:OFF -Xep:StatementSwitchToExpressionSwitch:OFF -Xep:BadImport:OFF -Xep:EnumOrdinal:OFF -Xep:AvoidCommonTypeNames:OFF -Xep:ArrayRecordComponent:OFF</errorprone.off>
    <!-- Pattern of the tests that Error Prone skips. .ci/lint narrows it to those in .ci/exempt. -->
    <errorprone.exempt>.*</errorprone.exempt>
    <nullaway.version>0.14.4</nullaway.version>
    <jspecify.version>1.0.1</jspecify.version>
    <jackson.version>3.3.1</jackson.version>
    <jackson2.version>2.23.1</jackson2.version>
    <docker-java.version>3.7.1</docker-java.version>
    <slf4j.version>2.0.20</slf4j.version>
    <logback.version>1.6.10</logback.version>
    <zookeeper.version>3.10.0</zookeeper.version>
    <jmh.version>1.37</jmh.version>
    <picocli.version>4.7.7</picocli.version>
    <jline.version>4.7.1</jline.version>
    <hdrhistogram.version>2.2.2</hdrhistogram.version>
    <grpc.version>1.86.0</grpc.version>
    <junit.version>6.1.3</junit.version>
    <assertj.version>3.27.7</assertj.version>
    <archunit.version>1.5.1</archunit.version>
    <selenium.version>4.55.0</selenium.version>
    <axe.version>4.14.1</axe.version>
    <snakeyaml.version>3.2</snakeyaml.version>
    <commons-text.version>1.15.0</commons-text.version>
    <commons-compress.version>1.28.0</commons-compress.version>
    <protobuf.version>4.37.1</protobuf.version>
    <msgpack.version>0.9.15</msgpack.version>
    <httpcore.version>5.5.1</httpcore.version>
    <!-- docker-java 3.7.1 calls a constructor that HttpClient 5.7 has removed. -->
    <httpclient.version>5.6.6</httpclient.version>
    <autoservice.version>1.1.1</autoservice.version>
    <jacoco.version>0.8.16</jacoco.version>
    <googlejavaformat.version>2.0.0</googlejavaformat.version>
    <!-- Runs in virtual time start on this date, so that the tests' seeds hold on any day. -->
    <test.date>2027-01-15T08:00:00Z</test.date>
    <!-- How much the tests try: quick, full or nightly. Tests read it through raft.testing.Size. -->
    <test.size>full</test.size>
    <!-- JUnit tags of the tests to run. The profiles of the other two sizes choose other tags. -->
    <test.groups>!nightly</test.groups>
    <!-- JUnit tags of the tests that may use the jars. Failsafe runs them after the jars are built, and surefire skips them. -->
    <test.packaged>packaged | containers | browser | terminal</test.packaged>
    <!-- JUnit's settings and extensions for the tests of all modules. -->
    <test.sharedResources>${maven.multiModuleProjectDirectory}/harness/src/testing/resources</test.sharedResources>
    <!-- Number of test classes that run at the same time. They share one JVM, so code is loaded and JIT-compiled only once. -->
    <test.threads>4</test.threads>
    <!-- Number of JVMs in which failsafe runs tests at the same time. Those of raft-shell start more processes. -->
    <test.forks>3</test.forks>
    <test.shellForks>2</test.shellForks>
    <!-- Most test JVMs live for about a minute. Without the optimising JIT compiler they need a third less time. -->
    <test.compiler>-XX:TieredStopAtLevel=1</test.compiler>
    <test.jvm>-XX:+UseSerialGC -Xmn256m -XX:ReservedCodeCacheSize=200m --enable-native-access=ALL-UNNAMED</test.jvm>
    <!-- The profile "coverage" sets this to the option for JaCoCo's agent. -->
    <test.agent/>
    <skipITs>false</skipITs>
    <test.skipStartCache>${skipITs}</test.skipStartCache>
    <!-- CI gives the static checks their own build folder, so that they can run at the same time as the tests. -->
    <build.folder>target</build.folder>
    <!-- If true, the tests overwrite the golden transcripts with the current output. -->
    <raft.golden.rewrite>false</raft.golden.rewrite>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>org.junit</groupId>
        <artifactId>junit-bom</artifactId>
        <version>${junit.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>com.fasterxml.jackson</groupId>
        <artifactId>jackson-bom</artifactId>
        <version>${jackson2.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <!-- docker-java needs the JRE variant of Guava. Without this entry, grpc would select the Android variant. -->
      <dependency>
        <groupId>com.google.guava</groupId>
        <artifactId>guava</artifactId>
        <version>33.8.0-jre</version>
      </dependency>
      <!-- docker-java would bring older versions of these four. -->
      <dependency>
        <groupId>commons-io</groupId>
        <artifactId>commons-io</artifactId>
        <version>2.22.0</version>
      </dependency>
      <dependency>
        <groupId>org.apache.commons</groupId>
        <artifactId>commons-lang3</artifactId>
        <version>3.22.0</version>
      </dependency>
      <dependency>
        <groupId>commons-codec</groupId>
        <artifactId>commons-codec</artifactId>
        <version>1.23.0</version>
      </dependency>
      <dependency>
        <groupId>net.java.dev.jna</groupId>
        <artifactId>jna</artifactId>
        <version>5.19.1</version>
      </dependency>
      <dependency>
        <groupId>org.slf4j</groupId>
        <artifactId>slf4j-api</artifactId>
        <version>${slf4j.version}</version>
      </dependency>
      <dependency>
        <groupId>org.slf4j</groupId>
        <artifactId>jcl-over-slf4j</artifactId>
        <version>${slf4j.version}</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <!-- JSpecify's annotations are needed only at compile time. -->
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
      <version>${jspecify.version}</version>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.assertj</groupId>
      <artifactId>assertj-core</artifactId>
      <version>${assertj.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.tngtech.archunit</groupId>
      <artifactId>archunit</artifactId>
      <version>${archunit.version}</version>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <directory>${project.basedir}/${build.folder}</directory>
    <pluginManagement>
      <plugins>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-clean-plugin</artifactId><version>3.5.0</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-resources-plugin</artifactId><version>3.5.0</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-install-plugin</artifactId><version>3.2.0</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-jar-plugin</artifactId><version>3.5.1</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-deploy-plugin</artifactId><version>3.2.0</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-dependency-plugin</artifactId><version>3.11.0</version></plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-surefire-plugin</artifactId>
          <version>3.7.0</version>
          <configuration>
            <properties>
              <configurationParameters>
                junit.jupiter.execution.parallel.enabled=true
                junit.jupiter.execution.parallel.mode.classes.default=concurrent
                junit.jupiter.execution.parallel.config.strategy=fixed
                junit.jupiter.execution.parallel.config.fixed.parallelism=${test.threads}
                junit.jupiter.execution.parallel.config.fixed.max-pool-size=${test.threads}
              </configurationParameters>
            </properties>
            <trimStackTrace>false</trimStackTrace>
            <additionalClasspathElements><element>${test.sharedResources}</element></additionalClasspathElements>
            <systemPropertyVariables><test.size>${test.size}</test.size></systemPropertyVariables>
            <argLine>@{test.agent} ${test.compiler} ${test.jvm} -XX:+EnableDynamicAgentLoading</argLine>
            <environmentVariables>
              <!-- With this variable, ./raft refuses to start. So no test can use the jar of an earlier build. -->
              <RAFT_NOT_PACKAGED>1</RAFT_NOT_PACKAGED>
              <RAFT_DATE>${test.date}</RAFT_DATE>
              <!-- Otherwise the tests' planted failures would become errors on the page of a run in GitHub. -->
              <GITHUB_ACTIONS>false</GITHUB_ACTIONS>
            </environmentVariables>
            <groups>${test.groups}</groups>
            <excludedGroups>${test.packaged}</excludedGroups>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-failsafe-plugin</artifactId>
          <version>3.7.0</version>
          <configuration>
            <forkCount>${test.forks}</forkCount>
            <trimStackTrace>false</trimStackTrace>
            <additionalClasspathElements><element>${test.sharedResources}</element></additionalClasspathElements>
            <systemPropertyVariables><test.size>${test.size}</test.size></systemPropertyVariables>
            <!-- These tests start many short-lived JVMs. The optimising JIT compiler would use half of their processor time.
                 WorkingFolder needs the two open packages. -->
            <argLine>-XX:TieredStopAtLevel=1 ${test.jvm} --add-opens java.base/sun.nio.fs=ALL-UNNAMED --add-opens java.base/java.io=ALL-UNNAMED</argLine>
            <environmentVariables>
              <RAFT_JAVA_OPTIONS>-XX:TieredStopAtLevel=1</RAFT_JAVA_OPTIONS>
              <!-- The tests call ./raft. It must not start a second build while this one runs. -->
              <RAFT_NO_BUILD>1</RAFT_NO_BUILD>
              <RAFT_DATE>${test.date}</RAFT_DATE>
              <GITHUB_ACTIONS>false</GITHUB_ACTIONS>
            </environmentVariables>
            <groups>(${test.groups}) &amp; (${test.packaged})</groups>
            <includes><include>**/*Test.java</include></includes>
          </configuration>
          <executions>
            <execution><goals><goal>integration-test</goal><goal>verify</goal></goals></execution>
          </executions>
        </plugin>
        <plugin>
          <groupId>org.codehaus.mojo</groupId>
          <artifactId>exec-maven-plugin</artifactId>
          <version>3.8.1</version>
        </plugin>
      </plugins>
    </pluginManagement>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-enforcer-plugin</artifactId>
        <version>3.8.0</version>
        <executions>
          <execution>
            <goals><goal>enforce</goal></goals>
            <configuration>
              <rules>
                <requireMavenVersion>
                  <version>[3.10,)</version>
                  <message>Maven ${maven.version} is too old; install Maven 3.10, or build with ./raft, which downloads it</message>
                </requireMavenVersion>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <!-- Failsafe adds its results to those of earlier builds. Without this step, one failed test would fail all later builds. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-clean-plugin</artifactId>
        <executions>
          <execution>
            <id>forget-earlier-results</id>
            <phase>pre-integration-test</phase>
            <goals><goal>clean</goal></goals>
            <configuration>
              <excludeDefaultDirectories>true</excludeDefaultDirectories>
              <filesets><fileset><directory>${project.build.directory}/failsafe-reports</directory></fileset></filesets>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <version>3.16.0</version>
        <configuration>
          <showWarnings>true</showWarnings>
          <parameters>true</parameters>
          <compilerArgs>
            <arg>-Xlint:all,-processing,-requires-automatic,-requires-transitive-automatic</arg>
            <arg>-Werror</arg>
          </compilerArgs>
        </configuration>
        <executions>
          <!-- The tests of all modules share the folder harness/src/testing. -->
          <execution>
            <id>default-testCompile</id>
            <configuration>
              <compileSourceRoots>
                <root>${project.basedir}/src/test/java</root>
                <root>${maven.multiModuleProjectDirectory}/harness/src/testing/java</root>
              </compileSourceRoots>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- If Maven runs on an older Java, this plugin finds an installed JDK 25 for the compiler and the tests. -->
    <profile>
      <id>older-java</id>
      <activation><jdk>(,25)</jdk></activation>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-toolchains-plugin</artifactId>
            <version>3.3.0</version>
            <executions>
              <execution>
                <goals><goal>select-jdk-toolchain</goal></goals>
                <configuration><version>[25,)</version></configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- The tests of a plain './raft dev verify'. -->
    <profile>
      <id>quick-tests</id>
      <activation><property><name>test.size</name><value>quick</value></property></activation>
      <properties>
        <test.size>quick</test.size>
        <test.groups>!(slow | nightly | containers | browser | terminal)</test.groups>
        <!-- These tests start ./raft so seldom that building its class caches would cost more time than it saves. -->
        <test.skipStartCache>true</test.skipStartCache>
      </properties>
    </profile>
    <!-- What .ci/run adds after the quick tests. -->
    <profile>
      <id>remaining-tests</id>
      <properties>
        <test.groups>!nightly &amp; (slow | sized | containers | browser | terminal)</test.groups>
      </properties>
    </profile>
    <!-- Runs only the long tests, one at a time: mvn -Pnightly -Dquick verify -->
    <profile>
      <id>nightly</id>
      <activation><property><name>test.size</name><value>nightly</value></property></activation>
      <properties>
        <test.size>nightly</test.size>
        <test.groups>nightly | grows</test.groups>
        <!-- These tests run long enough to gain from the optimising JIT compiler. -->
        <test.compiler>-XX:TieredStopAtLevel=4</test.compiler>
        <test.threads>1</test.threads>
        <test.forks>1</test.forks>
        <test.shellForks>1</test.shellForks>
      </properties>
    </profile>
    <!-- Reports by package which lines of a module its unit tests run, in its target/site/jacoco. -->
    <profile>
      <id>coverage</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.jacoco</groupId>
            <artifactId>jacoco-maven-plugin</artifactId>
            <version>${jacoco.version}</version>
            <executions>
              <execution>
                <id>agent</id>
                <goals><goal>prepare-agent</goal></goals>
                <configuration>
                  <propertyName>test.agent</propertyName>
                  <includes><include>raft*</include></includes>
                </configuration>
              </execution>
              <execution>
                <id>report</id>
                <phase>test</phase>
                <goals><goal>report</goal></goals>
              </execution>
            </executions>
          </plugin>
          <!-- The agent adds to its file, because a module may start several test JVMs. -->
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-clean-plugin</artifactId>
            <executions>
              <execution>
                <id>forget-earlier-coverage</id>
                <phase>initialize</phase>
                <goals><goal>clean</goal></goals>
                <configuration>
                  <excludeDefaultDirectories>true</excludeDefaultDirectories>
                  <filesets>
                    <fileset><directory>${project.build.directory}</directory><includes><include>jacoco.exec</include></includes></fileset>
                  </filesets>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- Publishes the checker as a library; CONTRIBUTING.md has the command. -->
    <profile>
      <id>release</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-source-plugin</artifactId>
            <version>3.5.0</version>
            <executions><execution><goals><goal>jar-no-fork</goal></goals></execution></executions>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-javadoc-plugin</artifactId>
            <version>3.12.0</version>
            <configuration><doclint>all,-missing</doclint></configuration>
            <executions><execution><goals><goal>jar</goal></goals></execution></executions>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-gpg-plugin</artifactId>
            <version>3.2.8</version>
            <executions><execution><goals><goal>sign</goal></goals></execution></executions>
          </plugin>
          <!-- Makes the published pom self-contained, so its parent need not be published. -->
          <plugin>
            <groupId>org.codehaus.mojo</groupId>
            <artifactId>flatten-maven-plugin</artifactId>
            <version>1.10.2</version>
            <configuration><flattenMode>ossrh</flattenMode><outputDirectory>${project.build.directory}</outputDirectory></configuration>
            <executions><execution><phase>process-resources</phase><goals><goal>flatten</goal></goals></execution></executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- Static analysis and the format check. The launcher ./raft builds with -Dquick, which skips them. -->
    <profile>
      <id>checks</id>
      <activation><property><name>!quick</name></property></activation>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-compiler-plugin</artifactId>
            <executions>
              <execution>
                <id>default-compile</id>
                <configuration>
                  <compilerArgs combine.children="append">
                    <arg>-Xplugin:ErrorProne ${errorprone.off} -XepExcludedPaths:.*/generated-sources/.* -Xep:NullAway:ERROR -XepOpt:NullAway:OnlyNullMarked=true</arg>
                  </compilerArgs>
                </configuration>
              </execution>
              <execution>
                <id>default-testCompile</id>
                <configuration>
                  <compilerArgs combine.children="append">
                    <arg>-Xplugin:ErrorProne ${errorprone.off} -XepExcludedPaths:${errorprone.exempt} -Xep:NullAway:OFF</arg>
                  </compilerArgs>
                </configuration>
              </execution>
            </executions>
            <configuration>
              <compilerArgs combine.children="append">
                <arg>-XDcompilePolicy=simple</arg>
                <arg>--should-stop=ifError=FLOW</arg>
                <arg>-XDaddTypeAnnotationsToSymbol=true</arg>
                <!-- Passes Error Prone's JVM options to the compiler, which is a separate process if Maven runs on an older Java. -->
                <arg>-J-XX:VMOptionsFile=${maven.multiModuleProjectDirectory}/.mvn/jvm.config</arg>
              </compilerArgs>
              <annotationProcessorPaths combine.children="append">
                <path>
                  <groupId>com.google.errorprone</groupId>
                  <artifactId>error_prone_core</artifactId>
                  <version>${errorprone.version}</version>
                </path>
                <path>
                  <groupId>com.uber.nullaway</groupId>
                  <artifactId>nullaway</artifactId>
                  <version>${nullaway.version}</version>
                </path>
              </annotationProcessorPaths>
            </configuration>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-dependency-plugin</artifactId>
            <inherited>false</inherited>
            <executions>
              <execution>
                <id>formatter</id>
                <phase>initialize</phase>
                <goals><goal>copy</goal></goals>
                <configuration>
                  <artifactItems>
                    <artifactItem>
                      <groupId>com.google.googlejavaformat</groupId>
                      <artifactId>google-java-format</artifactId>
                      <version>${googlejavaformat.version}</version>
                      <classifier>all-deps</classifier>
                      <outputDirectory>${project.basedir}/target/tools</outputDirectory>
                      <destFileName>google-java-format-${googlejavaformat.version}.jar</destFileName>
                    </artifactItem>
                  </artifactItems>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.codehaus.mojo</groupId>
            <artifactId>exec-maven-plugin</artifactId>
            <inherited>false</inherited>
            <executions>
              <execution>
                <id>format-check</id>
                <phase>generate-sources</phase>
                <goals><goal>exec</goal></goals>
                <configuration>
                  <executable>${project.basedir}/.ci/format</executable>
                  <arguments><argument>--check</argument></arguments>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
