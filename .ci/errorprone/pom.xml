<project xmlns="http://maven.apache.org/POM/4.0.0">
  <!-- Gives .ci/lint the class path of Error Prone, for sources that Maven does not compile. -->
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>raftlab</groupId>
    <artifactId>raftlab</artifactId>
    <version>0.5.0</version>
    <relativePath>../..</relativePath>
  </parent>
  <artifactId>errorprone</artifactId>
  <dependencies>
    <dependency>
      <groupId>com.google.errorprone</groupId>
      <artifactId>error_prone_core</artifactId>
      <version>${errorprone.version}</version>
    </dependency>
  </dependencies>
</project>
