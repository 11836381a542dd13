<?xml version="1.0" encoding="UTF-8"?>
<!-- Compiles ${out}/source against a Raft library. The script ./prepare sets the properties "out" and "library.*". -->
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <groupId>raftlab</groupId>
  <artifactId>library-node</artifactId>
  <version>0.1.0</version>

  <properties>
    <!-- The node runs on the same Java that compiles it. -->
    <maven.compiler.source>${java.specification.version}</maven.compiler.source>
    <maven.compiler.target>${java.specification.version}</maven.compiler.target>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
  </properties>

  <dependencies>
    <dependency>
      <groupId>${library.group}</groupId>
      <artifactId>${library.name}</artifactId>
      <version>${library.version}</version>
    </dependency>
  </dependencies>

  <build>
    <sourceDirectory>${out}/source</sourceDirectory>
    <directory>${out}</directory>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <version>3.16.0</version>
      </plugin>
    </plugins>
  </build>
</project>
