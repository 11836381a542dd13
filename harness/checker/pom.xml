<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>raftlab</groupId>
    <artifactId>raftlab</artifactId>
    <version>0.5.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>raft-checker</artifactId>
  <name>raft-checker</name>
  <description>Decides whether a recorded history is linearizable, and explains why not. Its API needs no other library at run time.</description>

  <properties>
    <!-- These tests check millions of histories. So this module keeps the optimising JIT compiler on, unlike the parent POM.
         That saves a quarter of the time. Inlining only small methods saves another tenth. -->
    <test.compiler>-XX:FreqInlineSize=60</test.compiler>
    <test.threads>2</test.threads>
  </properties>

  <dependencies>
    <!-- Only the readers of files need it, and they are no part of the Java API. -->
    <dependency>
      <groupId>org.snakeyaml</groupId>
      <artifactId>snakeyaml-engine</artifactId>
      <version>${snakeyaml.version}</version>
      <optional>true</optional>
    </dependency>
  </dependencies>
  <build>
    <finalName>raft-checker</finalName>
    <plugins>
      <!-- The tests share src/samples with the benchmarks. A jar of tests would not do: ./raft builds no tests. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <executions>
          <execution>
            <id>default-testCompile</id>
            <configuration>
              <compileSourceRoots combine.children="append">
                <root>${project.basedir}/src/samples/java</root>
              </compileSourceRoots>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- The quick tests end before the optimising JIT compiler pays off. -->
    <profile>
      <id>quick-tests</id>
      <activation><property><name>test.size</name><value>quick</value></property></activation>
      <properties><test.compiler>-XX:TieredStopAtLevel=1</test.compiler></properties>
    </profile>
  </profiles>
</project>
