<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>raftlab</groupId>
    <artifactId>raftlab</artifactId>
    <version>0.5.0</version>
  </parent>
  <artifactId>raft-node</artifactId>

  <!-- The tests with real clusters mostly wait, so many of them can run at the same time. -->
  <properties><test.threads>8</test.threads></properties>

  <build>
    <finalName>raft-node</finalName>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <archive><manifest><mainClass>raft.node.Main</mainClass></manifest></archive>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
