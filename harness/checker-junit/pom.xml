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
  <artifactId>raft-checker-junit</artifactId>
  <name>raft-checker-junit</name>
  <description>Records the operations of a JUnit test and fails the test if they are not linearizable.</description>

  <properties>
    <!-- The library runs in its users' builds, which may have JUnit 5. It also works with JUnit 6. -->
    <junit.version>5.14.4</junit.version>
  </properties>

  <dependencies>
    <dependency>
      <groupId>raftlab</groupId>
      <artifactId>raft-checker</artifactId>
      <version>${project.version}</version>
    </dependency>
    <!-- The user's project provides JUnit, so that all parts of JUnit have the same version. -->
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter-api</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>org.junit.platform</groupId>
      <artifactId>junit-platform-testkit</artifactId>
      <scope>test</scope>
    </dependency>
    <!-- A test reads the history that a failure has saved. -->
    <dependency>
      <groupId>org.snakeyaml</groupId>
      <artifactId>snakeyaml-engine</artifactId>
      <version>${snakeyaml.version}</version>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <finalName>raft-checker-junit</finalName>
  </build>
</project>
