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
  <artifactId>raft-shell</artifactId>

  <dependencies>
    <dependency>
      <groupId>raftlab</groupId>
      <artifactId>harness</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>info.picocli</groupId>
      <artifactId>picocli</artifactId>
      <version>${picocli.version}</version>
    </dependency>
    <!-- Planted bugs are compiled at run time, and the edited files use JSpecify's annotations. -->
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
      <version>${jspecify.version}</version>
      <scope>compile</scope>
    </dependency>
    <!-- JLine provides line editing, history, completion and the status line of the shell. -->
    <dependency>
      <groupId>org.jline</groupId>
      <artifactId>jline</artifactId>
      <version>${jline.version}</version>
    </dependency>
    <!-- A test compares the API of this library with that of earlier releases, so Maven must build it first. -->
    <dependency>
      <groupId>raftlab</groupId>
      <artifactId>raft-checker-junit</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
    <!-- The browser tests use the installed Chromium and its driver, so Selenium downloads no browser. -->
    <dependency>
      <groupId>org.seleniumhq.selenium</groupId>
      <artifactId>selenium-chrome-driver</artifactId>
      <version>${selenium.version}</version>
      <scope>test</scope>
    </dependency>
    <!-- Selenium's classes carry these annotations. Without them the compiler prints warnings, which fail the build. -->
    <dependency>
      <groupId>com.google.auto.service</groupId>
      <artifactId>auto-service-annotations</artifactId>
      <version>${autoservice.version}</version>
      <scope>test</scope>
    </dependency>
    <!-- Contains the script axe-core, which checks whether the pages are accessible. The Java classes are not used. -->
    <dependency>
      <groupId>com.deque.html.axe-core</groupId>
      <artifactId>selenium</artifactId>
      <version>${axe.version}</version>
      <scope>test</scope>
      <exclusions>
        <exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion>
      </exclusions>
    </dependency>
  </dependencies>

  <build>
    <finalName>raft-shell</finalName>
    <testResources>
      <testResource><directory>src/test/resources</directory></testResource>
      <testResource><directory>../harness/src/testing/claims/resources</directory></testResource>
    </testResources>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <executions>
          <execution>
            <id>default-testCompile</id>
            <configuration>
              <compileSourceRoots combine.children="append"><root>${project.basedir}/../harness/src/testing/claims/java</root></compileSourceRoots>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <!-- The launcher ./raft runs this module's jar in raft-shell/target. The jar's manifest lists the libraries in lib/.
           With a wildcard (lib/*), their order would depend on the file system, and Java ignores its class cache (CDS archive) if the order changes. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <archive><manifest><addClasspath>true</addClasspath><classpathPrefix>lib/</classpathPrefix></manifest></archive>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>launcher-libraries</id>
            <phase>package</phase>
            <goals><goal>copy-dependencies</goal></goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <outputDirectory>${project.build.directory}/lib</outputDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <systemPropertyVariables>
            <raft.home>${project.basedir}/..</raft.home>
            <raft.golden.rewrite>${raft.golden.rewrite}</raft.golden.rewrite>
          </systemPropertyVariables>
        </configuration>
      </plugin>
      <!-- Builds Java's class caches before the integration tests, so that ./raft starts as it does for users. -->
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>exec-maven-plugin</artifactId>
        <executions>
          <execution>
            <id>start-cache</id>
            <phase>pre-integration-test</phase>
            <goals><goal>exec</goal></goals>
            <configuration>
              <executable>${project.basedir}/../.ci/start-cache</executable>
              <skip>${test.skipStartCache}</skip>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <!-- Container tests have real-time timeouts. So tests that would disturb them run afterwards, in the execution "apart". -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <systemPropertyVariables><raft.home>${project.basedir}/..</raft.home></systemPropertyVariables>
          <!-- This order puts short tests last, so the parallel test JVMs end at about the same time. -->
          <runOrder>reversealphabetical</runOrder>
        </configuration>
        <executions>
          <execution>
            <id>default</id>
            <configuration><forkCount>${test.shellForks}</forkCount><groups>(${test.groups}) &amp; containers &amp; !apart</groups></configuration>
          </execution>
          <execution>
            <id>apart</id>
            <goals><goal>integration-test</goal></goals>
            <configuration>
              <groups>(${test.groups}) &amp; (apart | ((${test.packaged}) &amp; !containers))</groups>
              <!-- A class may have tests in both executions. Its second report must not replace the first. -->
              <reportsDirectory>${project.build.directory}/failsafe-reports/apart</reportsDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
