<?xml version="1.0" encoding="UTF-8"?>
<!-- The adapters for Pekko applications that use a separate cluster: mvn -f pekko/pom.xml install, after
     the client. It compiles sources of memdi itself, for Java 21 and the oldest Pekko that they support.
     The root's build tests them. -->
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <groupId>dev.memdi</groupId>
  <artifactId>memdi-pekko</artifactId>
  <version>0.7.0-SNAPSHOT</version>

  <name>memdi-pekko</name>
  <description>Pekko Persistence, Projections, leases and sources on a memdi cluster</description>
  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0</url>
    </license>
  </licenses>

  <properties>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <project.build.outputTimestamp>2026-01-01T00:00:00Z</project.build.outputTimestamp>
    <maven.compiler.release>21</maven.compiler.release>
    <pekko.version>1.1.5</pekko.version>
  </properties>

  <dependencies>
    <dependency>
      <groupId>dev.memdi</groupId>
      <artifactId>memdi-client</artifactId>
      <version>${project.version}</version>
    </dependency>
    <!-- Annotations that only compilers read. -->
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
      <version>1.0.1</version>
      <scope>provided</scope>
    </dependency>
    <!-- The application chooses the versions of Pekko and Scala. -->
    <dependency>
      <groupId>org.apache.pekko</groupId>
      <artifactId>pekko-persistence-typed_2.13</artifactId>
      <version>${pekko.version}</version>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>org.apache.pekko</groupId>
      <artifactId>pekko-coordination_2.13</artifactId>
      <version>${pekko.version}</version>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>org.apache.pekko</groupId>
      <artifactId>pekko-projection-core_2.13</artifactId>
      <version>1.0.0</version>
      <scope>provided</scope>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
  </dependencies>

  <build>
    <sourceDirectory>../src/main/java</sourceDirectory>
    <resources>
      <resource>
        <directory>src/main/resources</directory>
      </resource>
      <resource>
        <directory>../src/main/resources</directory>
        <includes>
          <include>memdi-adapters.conf</include>
        </includes>
      </resource>
    </resources>
    <plugins>
      <plugin>
        <artifactId>maven-toolchains-plugin</artifactId>
        <version>3.3.0</version>
        <executions>
          <execution>
            <id>memdi-pekko-needs-an-installed-JDK-21-or-newer</id>
            <goals>
              <goal>select-jdk-toolchain</goal>
            </goals>
            <configuration>
              <version>[21,)</version>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-compiler-plugin</artifactId>
        <version>3.14.1</version>
        <configuration>
          <parameters>true</parameters>
          <proc>none</proc>
          <!-- The client's classes come from its jar, although their sources are in the same folder. -->
          <compilerArgs>
            <arg>-sourcepath</arg>
            <arg>${project.basedir}/src/main/resources</arg>
          </compilerArgs>
          <includes>
            <include>dev/memdi/pekko/**</include>
          </includes>
          <!-- These need a node. -->
          <excludes>
            <exclude>**/MemdiNode.java</exclude>
            <exclude>**/MemdiRoutes.java</exclude>
            <exclude>**/NodeOfSystem.java</exclude>
            <exclude>**/OrderlyStop.java</exclude>
          </excludes>
        </configuration>
      </plugin>
      <plugin>
        <artifactId>maven-resources-plugin</artifactId>
        <version>3.4.0</version>
      </plugin>
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <version>3.5.4</version>
      </plugin>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <version>3.5.0</version>
      </plugin>
      <plugin>
        <artifactId>maven-install-plugin</artifactId>
        <version>3.1.4</version>
      </plugin>
    </plugins>
  </build>
</project>
