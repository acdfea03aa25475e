<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <groupId>dev.memdi</groupId>
  <artifactId>memdi</artifactId>
  <version>0.6.0-SNAPSHOT</version>
  <packaging>jar</packaging>

  <name>memdi</name>
  <description>A distributed in-memory key-value store on Apache Pekko</description>
  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0</url>
    </license>
  </licenses>

  <properties>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <!-- One fixed time stamp in every archive, so that the same sources give the same jar. -->
    <project.build.outputTimestamp>2026-01-01T00:00:00Z</project.build.outputTimestamp>
    <java.release>25</java.release>

    <!-- run time -->
    <scala.binary.version>2.13</scala.binary.version>
    <pekko.version>1.7.0</pekko.version>
    <pekko-http.version>1.4.2</pekko-http.version>
    <pekko-projection.version>1.0.0</pekko-projection.version>
    <jackson.version>2.23.1</jackson.version>
    <netty.version>4.2.22.Final</netty.version>
    <micrometer.version>1.18.1</micrometer.version>
    <slf4j.version>2.0.20</slf4j.version>
    <logback.version>1.6.10</logback.version>
    <jline.version>4.7.0</jline.version>
    <picocli.version>4.7.7</picocli.version>
    <hash4j.version>0.31.0</hash4j.version>
    <zstd-jni.version>1.6.0-3</zstd-jni.version>
    <jcache.version>1.1.1</jcache.version>
    <spring.version>6.2.19</spring.version>
    <grpc.version>1.86.0</grpc.version>
    <guava.version>33.8.0-jre</guava.version>
    <protobuf.version>4.37.1</protobuf.version>
    <rocksdb.version>11.14.0</rocksdb.version>
    <lucene.version>10.6.0</lucene.version>
    <aws-sdk.version>2.61.5</aws-sdk.version>
    <jspecify.version>1.0.1</jspecify.version>

    <!-- tests -->
    <junit.version>6.1.3</junit.version>
    <jqwik.version>1.9.3</jqwik.version> <!-- from 1.10 on, its terms restrict its use -->
    <assertj.version>3.27.7</assertj.version>
    <archunit.version>1.5.0</archunit.version>
    <hibernate.version>7.4.17.Final</hibernate.version>
    <h2.version>2.5.252</h2.version>
    <hamcrest.version>1.3</hamcrest.version>
    <jedis.version>8.0.2</jedis.version>
    <lettuce.version>7.9.0.RELEASE</lettuce.version>
    <selenium.version>4.53.0</selenium.version>
    <pekko-persistence-jdbc.version>1.1.1</pekko-persistence-jdbc.version>
    <postgresql.version>42.7.13</postgresql.version>

    <!-- compile-time checks -->
    <error-prone.version>2.50.0</error-prone.version>
    <nullaway.version>0.14.3</nullaway.version>
    <google-java-format.version>2.0.0</google-java-format.version>
    <!-- Every warning of javac, and none may stay. Two are off because sources cannot satisfy them:
         "processing" complains of annotations that no processor claims, and "classfile" of Scala's own
         annotations in Pekko's class files. -->
    <lint.warnings>all,-processing,-classfile</lint.warnings>

    <!-- Maven plugins -->
    <build-helper-maven-plugin.version>3.6.1</build-helper-maven-plugin.version>
    <exec-maven-plugin.version>3.6.4</exec-maven-plugin.version>
    <japicmp.version>0.27.0</japicmp.version>
    <jdeb.version>1.15</jdeb.version>
    <maven-assembly-plugin.version>3.8.0</maven-assembly-plugin.version>
    <maven-clean-plugin.version>3.5.0</maven-clean-plugin.version>
    <maven-compiler-plugin.version>3.14.1</maven-compiler-plugin.version>
    <maven-dependency-plugin.version>3.9.0</maven-dependency-plugin.version>
    <maven-enforcer-plugin.version>3.6.2</maven-enforcer-plugin.version>
    <maven-install-plugin.version>3.1.4</maven-install-plugin.version>
    <maven-jar-plugin.version>3.5.0</maven-jar-plugin.version>
    <maven-javadoc-plugin.version>3.12.0</maven-javadoc-plugin.version>
    <maven-resources-plugin.version>3.4.0</maven-resources-plugin.version>
    <maven-source-plugin.version>3.4.0</maven-source-plugin.version>
    <maven-toolchains-plugin.version>3.3.0</maven-toolchains-plugin.version>
    <protobuf-maven-plugin.version>3.10.3</protobuf-maven-plugin.version> <!-- later ones need Maven 3.9 -->
    <spotless-maven-plugin.version>3.11.0</spotless-maven-plugin.version>
    <surefire.version>3.5.4</surefire.version>

    <!-- The default build. The profiles at the end of this file add the rest. -->
    <test.excluded>long, soak</test.excluded>
    <test.tier>quick</test.tier>
    <!-- Tells BuildSummary which JVMs belong to one build. -->
    <test.build>${maven.build.timestamp}</test.build>
    <test.logs.to-file>true</test.logs.to-file>
    <lint.skip>true</lint.skip>
    <packaging.skip>true</packaging.skip>
    <start-cache.skip>${packaging.skip}</start-cache.skip>
    <maven.test.skip>false</maven.test.skip>
    <api-check.skip>${maven.test.skip}</api-check.skip>

    <!-- Several classes without real nodes run at a time, the methods of each in order. A class that
         looks at the whole JVM is @Isolated. A third thread uses the time in which the others wait. -->
    <test.parallel>
      junit.jupiter.execution.parallel.enabled = true
      junit.jupiter.execution.parallel.mode.default = same_thread
      junit.jupiter.execution.parallel.mode.classes.default = concurrent
      junit.jupiter.execution.parallel.config.executor-service = worker_thread_pool
      junit.jupiter.execution.parallel.config.strategy = fixed
      junit.jupiter.execution.parallel.config.fixed.parallelism = 3
    </test.parallel>

    <!-- Options for the JVM of the tests without nodes, after those in src/test/jvm.options. -->
    <test.jvm.compiler>-XX:TieredStopAtLevel=1</test.jvm.compiler>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>org.apache.pekko</groupId>
        <artifactId>pekko-bom_${scala.binary.version}</artifactId>
        <version>${pekko.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>com.fasterxml.jackson</groupId>
        <artifactId>jackson-bom</artifactId>
        <version>${jackson.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>io.netty</groupId>
        <artifactId>netty-bom</artifactId>
        <version>${netty.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>org.junit</groupId>
        <artifactId>junit-bom</artifactId>
        <version>${junit.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>io.grpc</groupId>
        <artifactId>grpc-bom</artifactId>
        <version>${grpc.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>com.google.protobuf</groupId>
        <artifactId>protobuf-bom</artifactId>
        <version>${protobuf.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <!-- gRPC asks for the edition for Android, which would replace Selenium's in the tests. -->
      <dependency>
        <groupId>com.google.guava</groupId>
        <artifactId>guava</artifactId>
        <version>${guava.version}</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency>
      <groupId>org.apache.pekko</groupId>
      <artifactId>pekko-actor-typed_${scala.binary.version}</artifactId>
    </dependency>
    <dependency>
      <groupId>org.apache.pekko</groupId>
      <artifactId>pekko-cluster-typed_${scala.binary.version}</artifactId>
    </dependency>
    <dependency>
      <groupId>org.apache.pekko</groupId>
      <artifactId>pekko-remote_${scala.binary.version}</artifactId>
    </dependency>
    <dependency>
      <groupId>org.apache.pekko</groupId>
      <artifactId>pekko-persistence-typed_${scala.binary.version}</artifactId>
    </dependency>
    <dependency>
      <groupId>com.github.luben</groupId>
      <artifactId>zstd-jni</artifactId>
      <version>${zstd-jni.version}</version>
    </dependency>
    <!-- XXH3, for the digests that DELEX compares. -->
    <dependency>
      <groupId>com.dynatrace.hash4j</groupId>
      <artifactId>hash4j</artifactId>
      <version>${hash4j.version}</version>
    </dependency>
    <dependency>
      <groupId>org.apache.pekko</groupId>
      <artifactId>pekko-stream_${scala.binary.version}</artifactId>
    </dependency>
    <dependency>
      <groupId>org.apache.pekko</groupId>
      <artifactId>pekko-slf4j_${scala.binary.version}</artifactId>
    </dependency>
    <dependency>
      <groupId>org.apache.pekko</groupId>
      <artifactId>pekko-http_${scala.binary.version}</artifactId>
      <version>${pekko-http.version}</version>
    </dependency>
    <dependency>
      <groupId>com.fasterxml.jackson.core</groupId>
      <artifactId>jackson-databind</artifactId>
    </dependency>
    <!-- Not netty-codec-base, the part that is used: it has no 4.1, which an application may pin. -->
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-codec</artifactId>
    </dependency>
    <!-- TLS. -->
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-handler</artifactId>
    </dependency>
    <!-- The JDK's own selector serves where there is no epoll. -->
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-transport-classes-epoll</artifactId>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-transport-native-epoll</artifactId>
      <classifier>linux-x86_64</classifier>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-transport-native-epoll</artifactId>
      <classifier>linux-aarch_64</classifier>
      <scope>runtime</scope>
    </dependency>
    <!-- TLS with less CPU time a record than the JDK's, which serves where there is no such library. -->
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-tcnative-boringssl-static</artifactId>
      <classifier>linux-x86_64</classifier>
      <scope>runtime</scope>
      <optional>true</optional>
      <exclusions>
        <exclusion>
          <groupId>io.netty</groupId>
          <artifactId>netty-tcnative-boringssl-static</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-tcnative-boringssl-static</artifactId>
      <classifier>linux-aarch_64</classifier>
      <scope>runtime</scope>
      <optional>true</optional>
      <exclusions>
        <exclusion>
          <groupId>io.netty</groupId>
          <artifactId>netty-tcnative-boringssl-static</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>io.micrometer</groupId>
      <artifactId>micrometer-registry-prometheus</artifactId>
      <version>${micrometer.version}</version>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
      <version>${slf4j.version}</version>
    </dependency>
    <!-- What is optional belongs to the memdi command: target/lib has it, and applications don't get it. -->
    <dependency>
      <groupId>ch.qos.logback</groupId>
      <artifactId>logback-classic</artifactId>
      <version>${logback.version}</version>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>info.picocli</groupId>
      <artifactId>picocli</artifactId>
      <version>${picocli.version}</version>
      <optional>true</optional>
    </dependency>
    <!-- The gRPC port. The excluded jars serve only parts of gRPC that memdi does not use. -->
    <dependency>
      <groupId>io.grpc</groupId>
      <artifactId>grpc-netty</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>io.grpc</groupId>
      <artifactId>grpc-protobuf</artifactId>
      <optional>true</optional>
      <exclusions>
        <exclusion>
          <groupId>com.google.api.grpc</groupId>
          <artifactId>proto-google-common-protos</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>io.grpc</groupId>
      <artifactId>grpc-stub</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>io.grpc</groupId>
      <artifactId>grpc-services</artifactId>
      <optional>true</optional>
      <exclusions>
        <exclusion>
          <groupId>com.google.protobuf</groupId>
          <artifactId>protobuf-java-util</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>com.google.protobuf</groupId>
      <artifactId>protobuf-java</artifactId>
      <optional>true</optional>
    </dependency>
    <!-- The storage engine rocksdb. This jar has the native code for Linux with glibc, on five kinds of
         CPU. The one for all systems is three times as large. -->
    <dependency>
      <groupId>org.rocksdb</groupId>
      <artifactId>rocksdbjni</artifactId>
      <version>${rocksdb.version}</version>
      <classifier>linux64</classifier>
      <optional>true</optional>
    </dependency>
    <!-- Regular expressions in JSON paths. Logs are replayed, so a new version must match alike. -->
    <dependency>
      <groupId>com.google.re2j</groupId>
      <artifactId>re2j</artifactId>
      <version>1.8</version>
    </dependency>
    <!-- Search indexes. The second jar has the stemmers. -->
    <dependency>
      <groupId>org.apache.lucene</groupId>
      <artifactId>lucene-core</artifactId>
      <version>${lucene.version}</version>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>org.apache.lucene</groupId>
      <artifactId>lucene-analysis-common</artifactId>
      <version>${lucene.version}</version>
      <optional>true</optional>
    </dependency>
    <!-- Backups in S3, over the JDK's HTTP connections. Roles and web identities need sts. -->
    <dependency>
      <groupId>software.amazon.awssdk</groupId>
      <artifactId>s3</artifactId>
      <version>${aws-sdk.version}</version>
      <optional>true</optional>
      <exclusions>
        <exclusion>
          <groupId>software.amazon.awssdk</groupId>
          <artifactId>netty-nio-client</artifactId>
        </exclusion>
        <exclusion>
          <groupId>software.amazon.awssdk</groupId>
          <artifactId>apache5-client</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>software.amazon.awssdk</groupId>
      <artifactId>sts</artifactId>
      <version>${aws-sdk.version}</version>
      <optional>true</optional>
      <exclusions>
        <exclusion>
          <groupId>software.amazon.awssdk</groupId>
          <artifactId>netty-nio-client</artifactId>
        </exclusion>
        <exclusion>
          <groupId>software.amazon.awssdk</groupId>
          <artifactId>apache5-client</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>software.amazon.awssdk</groupId>
      <artifactId>url-connection-client</artifactId>
      <version>${aws-sdk.version}</version>
      <optional>true</optional>
    </dependency>
    <!-- The line editor of memdi cli. -->
    <dependency>
      <groupId>org.jline</groupId>
      <artifactId>jline-reader</artifactId>
      <version>${jline.version}</version>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>org.jline</groupId>
      <artifactId>jline-terminal-ffm</artifactId>
      <version>${jline.version}</version>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
      <version>${jspecify.version}</version>
    </dependency>
    <!-- Only who uses memdi as a JCache provider has it. -->
    <dependency>
      <groupId>javax.cache</groupId>
      <artifactId>cache-api</artifactId>
      <version>${jcache.version}</version>
      <scope>provided</scope>
    </dependency>
    <!-- Only who runs a projection has it. -->
    <dependency>
      <groupId>org.apache.pekko</groupId>
      <artifactId>pekko-projection-core_${scala.binary.version}</artifactId>
      <version>${pekko-projection.version}</version>
      <scope>provided</scope>
    </dependency>
    <!-- For one class, which only Spring Boot loads. -->
    <dependency>
      <groupId>org.springframework</groupId>
      <artifactId>spring-context</artifactId>
      <version>${spring.version}</version>
      <scope>provided</scope>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>org.springframework</groupId>
      <artifactId>spring-beans</artifactId>
      <version>${spring.version}</version>
      <scope>provided</scope>
    </dependency>
    <!-- Only tests that use the JUnit extension of the test kit have these two. -->
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter-api</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>org.apache.pekko</groupId>
      <artifactId>pekko-actor-testkit-typed_${scala.binary.version}</artifactId>
      <scope>provided</scope>
    </dependency>

    <dependency>
      <groupId>org.apache.pekko</groupId>
      <artifactId>pekko-persistence-testkit_${scala.binary.version}</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.apache.pekko</groupId>
      <artifactId>pekko-projection-eventsourced_${scala.binary.version}</artifactId>
      <version>${pekko-projection.version}</version>
      <scope>test</scope>
    </dependency>
    <!-- the contract of journals and snapshot stores; brings ScalaTest, which nothing else may use -->
    <dependency>
      <groupId>org.apache.pekko</groupId>
      <artifactId>pekko-persistence-tck_${scala.binary.version}</artifactId>
      <version>${pekko.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.junit.platform</groupId>
      <artifactId>junit-platform-launcher</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>net.jqwik</groupId>
      <artifactId>jqwik</artifactId>
      <version>${jqwik.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.assertj</groupId>
      <artifactId>assertj-core</artifactId>
      <version>${assertj.version}</version>
      <scope>test</scope>
    </dependency>
    <!-- reads docs/openapi.yaml, to hold the routes to it -->
    <dependency>
      <groupId>com.fasterxml.jackson.dataformat</groupId>
      <artifactId>jackson-dataformat-yaml</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.tngtech.archunit</groupId>
      <artifactId>archunit</artifactId>
      <version>${archunit.version}</version>
      <scope>test</scope>
    </dependency>
    <!-- The tests of JCache's specification. Its POM names repositories that are gone: nothing else comes
         through it. -->
    <dependency>
      <groupId>javax.cache</groupId>
      <artifactId>cache-tests</artifactId>
      <version>${jcache.version}</version>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>javax.cache</groupId>
      <artifactId>cache-tests</artifactId>
      <version>${jcache.version}</version>
      <classifier>tests</classifier>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>org.hamcrest</groupId>
      <artifactId>hamcrest-library</artifactId>
      <version>${hamcrest.version}</version>
      <scope>test</scope>
    </dependency>
    <!-- the contract of ConcurrentMap; its Guava and JUnit 4 come with other dependencies -->
    <dependency>
      <groupId>com.google.guava</groupId>
      <artifactId>guava-testlib</artifactId>
      <version>${guava.version}</version>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <!-- a real user of JCache -->
    <dependency>
      <groupId>org.hibernate.orm</groupId>
      <artifactId>hibernate-jcache</artifactId>
      <version>${hibernate.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.h2database</groupId>
      <artifactId>h2</artifactId>
      <version>${h2.version}</version>
      <scope>test</scope>
    </dependency>
    <!-- real clients of the Redis protocol -->
    <dependency>
      <groupId>redis.clients</groupId>
      <artifactId>jedis</artifactId>
      <version>${jedis.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.lettuce</groupId>
      <artifactId>lettuce-core</artifactId>
      <version>${lettuce.version}</version>
      <scope>test</scope>
    </dependency>
    <!-- uses the web console as people do, in a browser -->
    <dependency>
      <groupId>org.seleniumhq.selenium</groupId>
      <artifactId>selenium-chrome-driver</artifactId>
      <version>${selenium.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.seleniumhq.selenium</groupId>
      <artifactId>selenium-support</artifactId>
      <version>${selenium.version}</version>
      <scope>test</scope>
    </dependency>
    <!-- A journal and a snapshot store in PostgreSQL: whoever wants them puts them beside memdi. -->
    <dependency>
      <groupId>org.apache.pekko</groupId>
      <artifactId>pekko-persistence-jdbc_${scala.binary.version}</artifactId>
      <version>${pekko-persistence-jdbc.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.postgresql</groupId>
      <artifactId>postgresql</artifactId>
      <version>${postgresql.version}</version>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <!-- target/memdi.jar, without a version: the launcher and the image name it. -->
    <finalName>memdi</finalName>

    <pluginManagement>
      <plugins>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-clean-plugin</artifactId>
          <version>${maven-clean-plugin.version}</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-resources-plugin</artifactId>
          <version>${maven-resources-plugin.version}</version>
        </plugin>

        <!-- mvn spotless:apply formats. The check is in the profile "formatting" below. The formatter
             reads the internals of javac: .mvn/jvm.config lets it. -->
        <plugin>
          <groupId>com.diffplug.spotless</groupId>
          <artifactId>spotless-maven-plugin</artifactId>
          <version>${spotless-maven-plugin.version}</version>
          <configuration>
            <lineEndings>UNIX</lineEndings>
            <java>
              <includes>
                <include>src/*/java/**/*.java</include>
                <include>multi-jvm-tests/java/**/*.java</include>
              </includes>
              <googleJavaFormat>
                <version>${google-java-format.version}</version>
              </googleJavaFormat>
            </java>
          </configuration>
        </plugin>
      </plugins>
    </pluginManagement>

    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-enforcer-plugin</artifactId>
        <version>${maven-enforcer-plugin.version}</version>
        <executions>
          <execution>
            <id>what-runs-Maven</id>
            <goals>
              <goal>enforce</goal>
            </goals>
            <configuration>
              <rules>
                <requireMavenVersion>
                  <version>[3.6.3,)</version>
                </requireMavenVersion>
                <requireJavaVersion>
                  <version>[17,)</version>
                </requireJavaVersion>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>

      <!-- Finds an installed JDK 25 or newer, without a toolchains.xml, so that Maven itself may run
           on an older one. The execution's name is what Maven prints when it finds none. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-toolchains-plugin</artifactId>
        <version>${maven-toolchains-plugin.version}</version>
        <executions>
          <execution>
            <id>memdi-needs-an-installed-JDK-25-or-newer</id>
            <goals>
              <goal>select-jdk-toolchain</goal>
            </goals>
            <configuration>
              <version>[${java.release},)</version>
            </configuration>
          </execution>
        </executions>
      </plugin>

      <!-- Generates the messages and stubs of src/main/proto. -->
      <plugin>
        <groupId>io.github.ascopes</groupId>
        <artifactId>protobuf-maven-plugin</artifactId>
        <version>${protobuf-maven-plugin.version}</version>
        <configuration>
          <protocVersion>${protobuf.version}</protocVersion>
          <sourceDirectories>
            <sourceDirectory>${project.basedir}/src/main/proto</sourceDirectory>
          </sourceDirectories>
          <binaryMavenPlugins>
            <binaryMavenPlugin>
              <groupId>io.grpc</groupId>
              <artifactId>protoc-gen-grpc-java</artifactId>
              <version>${grpc.version}</version>
              <options>@generated=omit</options>
            </binaryMavenPlugin>
          </binaryMavenPlugins>
        </configuration>
        <executions>
          <execution>
            <goals>
              <goal>generate</goal>
            </goals>
          </execution>
        </executions>
      </plugin>

      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <version>${maven-compiler-plugin.version}</version>
        <configuration>
          <release>${java.release}</release>
          <parameters>true</parameters>
          <proc>none</proc>
          <!-- Always a javac of its own: the -J options are then the same whichever JDK runs Maven. -->
          <fork>true</fork>
          <compilerArgs>
            <!-- With less inlining, optimised code comes soon enough to pay for itself. -->
            <arg>-J-XX:FreqInlineSize=100</arg>
            <arg>-J-XX:InlineSmallCode=500</arg>
            <arg>-J-XX:MaxInlineLevel=6</arg>
            <arg>-J-XX:+UseSerialGC</arg>
            <arg>-J-Xms1g</arg>
            <!-- Only Linux has huge pages. -->
            <arg>-J-XX:+IgnoreUnrecognizedVMOptions</arg>
            <arg>-J-XX:+UseTransparentHugePages</arg>
          </compilerArgs>
        </configuration>
        <!-- The linters compile the sources a second time, into target/lint. So a build without them
             never makes them skip a file. Both use the goal testCompile, which leaves the artifact alone. -->
        <executions>
          <execution>
            <id>lint-main</id>
            <phase>process-test-classes</phase>
            <goals>
              <goal>testCompile</goal>
            </goals>
            <configuration>
              <skip>${lint.skip}</skip>
              <compileSourceRoots>${project.build.sourceDirectory}</compileSourceRoots>
              <outputDirectory>${project.build.directory}/lint/main</outputDirectory>
              <compilerArgs combine.children="append">
                <arg>-Xlint:${lint.warnings}</arg>
                <arg>-Werror</arg>
                <arg>-XDcompilePolicy=simple</arg>
                <arg>-XDaddTypeAnnotationsToSymbol=true</arg>
                <arg>--should-stop=ifError=FLOW</arg>
                <arg>-J-XX:VMOptionsFile=${project.basedir}/.mvn/jvm.config</arg>
                <arg>-J--sun-misc-unsafe-memory-access=allow</arg>
                <!-- Error Prone's advice counts as a warning, except MissingSummary: a record may
                     describe its components and need no sentence besides. -->
                <arg>-Xplugin:ErrorProne -XepDisableWarningsInGeneratedCode -Xep:MissingSummary:OFF -Xep:NullAway:ERROR -Xep:RequireExplicitNullMarking:ERROR -XepOpt:NullAway:OnlyNullMarked=true -XepOpt:NullAway:JSpecifyMode=true -XepOpt:NullAway:ExcludedFieldAnnotations=picocli.CommandLine.Spec,picocli.CommandLine.Mixin,picocli.CommandLine.ParentCommand</arg>
              </compilerArgs>
              <annotationProcessorPaths>
                <path>
                  <groupId>com.google.errorprone</groupId>
                  <artifactId>error_prone_core</artifactId>
                  <version>${error-prone.version}</version>
                </path>
                <path>
                  <groupId>com.uber.nullaway</groupId>
                  <artifactId>nullaway</artifactId>
                  <version>${nullaway.version}</version>
                </path>
              </annotationProcessorPaths>
            </configuration>
          </execution>
          <execution>
            <id>lint-tests</id>
            <phase>process-test-classes</phase>
            <goals>
              <goal>testCompile</goal>
            </goals>
            <configuration>
              <skip>${lint.skip}</skip>
              <outputDirectory>${project.build.directory}/lint/tests</outputDirectory>
              <compilerArgs combine.children="append">
                <arg>-Xlint:${lint.warnings}</arg>
                <arg>-Werror</arg>
                <arg>-XDcompilePolicy=simple</arg>
                <arg>-XDaddTypeAnnotationsToSymbol=true</arg>
                <arg>--should-stop=ifError=FLOW</arg>
                <arg>-J-XX:VMOptionsFile=${project.basedir}/.mvn/jvm.config</arg>
                <arg>-J--sun-misc-unsafe-memory-access=allow</arg>
                <!-- Tests get Error Prone's errors (a test that asserts nothing, say) but not its
                     advice, and may pass null on purpose. -->
                <arg>-Xplugin:ErrorProne -XepDisableAllWarnings</arg>
              </compilerArgs>
              <annotationProcessorPaths>
                <path>
                  <groupId>com.google.errorprone</groupId>
                  <artifactId>error_prone_core</artifactId>
                  <version>${error-prone.version}</version>
                </path>
              </annotationProcessorPaths>
            </configuration>
          </execution>
        </executions>
      </plugin>

      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>build-helper-maven-plugin</artifactId>
        <version>${build-helper-maven-plugin.version}</version>
        <executions>
          <execution>
            <id>multi-jvm-tests</id>
            <goals>
              <goal>add-test-source</goal>
            </goals>
            <configuration>
              <sources>
                <source>${project.basedir}/multi-jvm-tests/java</source>
              </sources>
            </configuration>
          </execution>
        </executions>
      </plugin>

      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <version>${surefire.version}</version>
        <configuration>
          <!-- With several JVMs, Surefire would load the test classes in Maven's own, which may be too
               old for them. -->
          <forkCount>1</forkCount>
          <!-- Logs go to target/surefire-reports. -->
          <redirectTestOutputToFile>${test.logs.to-file}</redirectTestOutputToFile>
          <environmentVariables>
            <!-- Selenium downloads no browser. -->
            <SE_OFFLINE>true</SE_OFFLINE>
          </environmentVariables>
          <systemPropertyVariables>
            <test.tier>${test.tier}</test.tier>
            <test.build>${test.build}</test.build>
          </systemPropertyVariables>
        </configuration>
        <executions>
          <!-- Cores, actors and simulations. They keep both cores busy, so no real node runs beside them. -->
          <execution>
            <id>default-test</id>
            <configuration>
              <!-- Each collection stops all threads of tests, and a heap that grows needs many. -->
              <argLine>@src/test/jvm.options -Xms3g ${test.jvm.compiler}</argLine>
              <excludedGroups>cluster, ${test.excluded}</excludedGroups>
              <properties>
                <configurationParameters>${test.parallel}</configurationParameters>
              </properties>
            </configuration>
          </execution>
          <!-- Real nodes in the JVM of the tests, one class at a time. -->
          <execution>
            <id>cluster-tests</id>
            <goals>
              <goal>test</goal>
            </goals>
            <configuration>
              <argLine>@src/test/jvm.options</argLine>
              <groups>cluster</groups>
              <excludedGroups>${test.excluded}</excludedGroups>
            </configuration>
          </execution>
        </executions>
      </plugin>

      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <version>${maven-jar-plugin.version}</version>
        <configuration>
          <archive>
            <manifest>
              <mainClass>dev.memdi.Main</mainClass>
              <addClasspath>true</addClasspath>
              <classpathPrefix>lib/</classpathPrefix>
              <addDefaultImplementationEntries>true</addDefaultImplementationEntries>
            </manifest>
          </archive>
        </configuration>
      </plugin>

      <!-- java -cp target/memdi.jar:target/lib/* dev.memdi.Main -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <version>${maven-dependency-plugin.version}</version>
        <executions>
          <execution>
            <id>run-time-libraries</id>
            <phase>package</phase>
            <goals>
              <goal>copy-dependencies</goal>
            </goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <!-- LMDB and its native code serve Distributed Data's durable keys, which only applications
                   have. archive.xml leaves them out too. -->
              <excludeGroupIds>org.lmdbjava,com.github.jnr,org.ow2.asm</excludeGroupIds>
              <outputDirectory>${project.build.directory}/lib</outputDirectory>
              <silent>true</silent>
            </configuration>
          </execution>
        </executions>
      </plugin>

      <!-- What was written against a release works with every later one: nothing that applications see
           may be removed, or changed so that they no longer compile or run.
           japicmp misses changed components of records: ReleasedApiTest checks those. -->
      <plugin>
        <groupId>com.github.siom79.japicmp</groupId>
        <artifactId>japicmp-maven-plugin</artifactId>
        <version>${japicmp.version}</version>
        <configuration>
          <skip>${api-check.skip}</skip>
          <newVersion>
            <file>
              <path>${project.build.directory}/${project.build.finalName}.jar</path>
            </file>
          </newVersion>
          <parameter>
            <onlyModified>true</onlyModified>
            <!-- Only the packages that the released jars have, as ReleasedApiTest checks. To analyze and
                 report all other classes as new would take most of the time. -->
            <includeExclusively>true</includeExclusively>
            <includes>
              <include>dev.memdi</include>
              <include>dev.memdi.api</include>
              <include>dev.memdi.api.admin</include>
              <include>dev.memdi.api.codec</include>
              <include>dev.memdi.engine</include>
              <include>dev.memdi.jcache</include>
              <include>dev.memdi.pekko</include>
              <include>dev.memdi.routing</include>
              <include>dev.memdi.testkit</include>
            </includes>
            <ignoreMissingClasses>true</ignoreMissingClasses>
            <breakBuildOnBinaryIncompatibleModifications>true</breakBuildOnBinaryIncompatibleModifications>
            <breakBuildOnSourceIncompatibleModifications>true</breakBuildOnSourceIncompatibleModifications>
            <skipHtmlReport>true</skipHtmlReport>
            <skipXmlReport>true</skipXmlReport>
            <skipDiffReport>true</skipDiffReport>
          </parameter>
        </configuration>
        <executions>
          <execution>
            <id>API-of-f9b4c77</id>
            <phase>package</phase>
            <goals>
              <goal>cmp</goal>
            </goals>
            <configuration>
              <oldVersion>
                <file>
                  <path>${project.basedir}/src/test/compat/api-f9b4c77.jar</path>
                </file>
              </oldVersion>
              <!-- This release lacks the class. If Maven itself runs on JDK 25, japicmp takes an
                   abstract method of the list's interfaces for a break. -->
              <parameter>
                <excludes>
                  <exclude>dev.memdi.api.PackedList</exclude>
                </excludes>
              </parameter>
            </configuration>
          </execution>
          <execution>
            <id>API-of-0.1.0</id>
            <phase>package</phase>
            <goals>
              <goal>cmp</goal>
            </goals>
            <configuration>
              <oldVersion>
                <file>
                  <path>${project.basedir}/src/test/compat/api-0.1.0.jar</path>
                </file>
              </oldVersion>
              <parameter>
                <excludes>
                  <exclude>dev.memdi.api.PackedList</exclude>
                </excludes>
              </parameter>
            </configuration>
          </execution>
          <execution>
            <id>API-of-0.2.0</id>
            <phase>package</phase>
            <goals>
              <goal>cmp</goal>
            </goals>
            <configuration>
              <oldVersion>
                <file>
                  <path>${project.basedir}/src/test/compat/api-0.2.0.jar</path>
                </file>
              </oldVersion>
              <parameter>
                <excludes>
                  <exclude>dev.memdi.api.PackedList</exclude>
                </excludes>
              </parameter>
            </configuration>
          </execution>
          <execution>
            <id>API-of-0.3.0</id>
            <phase>package</phase>
            <goals>
              <goal>cmp</goal>
            </goals>
            <configuration>
              <oldVersion>
                <file>
                  <path>${project.basedir}/src/test/compat/api-0.3.0.jar</path>
                </file>
              </oldVersion>
            </configuration>
          </execution>
          <execution>
            <id>API-of-0.4.0</id>
            <phase>package</phase>
            <goals>
              <goal>cmp</goal>
            </goals>
            <configuration>
              <oldVersion>
                <file>
                  <path>${project.basedir}/src/test/compat/api-0.4.0.jar</path>
                </file>
              </oldVersion>
            </configuration>
          </execution>
        </executions>
      </plugin>

      <!-- What is installed: target/memdi-VERSION.tar.gz and target/memdi_VERSION_all.deb. First the
           start cache, which knows memdi.jar and lib/ by their sizes and times: the archives keep those. -->
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>exec-maven-plugin</artifactId>
        <version>${exec-maven-plugin.version}</version>
        <executions>
          <execution>
            <id>start-cache</id>
            <phase>package</phase>
            <goals>
              <goal>exec</goal>
            </goals>
            <configuration>
              <skip>${start-cache.skip}</skip>
              <executable>${project.basedir}/src/packaging/start-cache</executable>
              <arguments>
                <argument>${project.build.directory}</argument>
              </arguments>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-assembly-plugin</artifactId>
        <version>${maven-assembly-plugin.version}</version>
        <executions>
          <execution>
            <id>archive</id>
            <phase>package</phase>
            <goals>
              <goal>single</goal>
            </goals>
            <configuration>
              <skipAssembly>${packaging.skip}</skipAssembly>
              <finalName>memdi-${project.version}</finalName>
              <appendAssemblyId>false</appendAssemblyId>
              <attach>false</attach>
              <descriptors>
                <descriptor>src/packaging/archive.xml</descriptor>
              </descriptors>
              <!-- "-" keeps the files' own times. -->
              <outputTimestamp>-</outputTimestamp>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.vafer</groupId>
        <artifactId>jdeb</artifactId>
        <version>${jdeb.version}</version>
        <executions>
          <execution>
            <id>debian-package</id>
            <phase>package</phase>
            <goals>
              <goal>jdeb</goal>
            </goals>
            <configuration>
              <skip>${packaging.skip}</skip>
              <attach>false</attach>
              <outputTimestamp>-</outputTimestamp>
              <changesEnabled>false</changesEnabled>
              <!-- Each build of a snapshot has a version of its own, so that it can replace the one before. -->
              <snapshotExpand>true</snapshotExpand>
              <deb>${project.build.directory}/memdi_${project.version}_all.deb</deb>
              <controlDir>${project.basedir}/src/packaging/deb/control</controlDir>
              <dataSet>
                <data>
                  <src>${project.build.directory}/memdi-${project.version}.tar.gz</src>
                  <type>archive</type>
                  <!-- The installation makes a start cache for the machine's own Java. -->
                  <excludes>*/memdi.aot</excludes>
                  <mapper>
                    <type>perm</type>
                    <strip>1</strip>
                    <prefix>/usr/share/memdi</prefix>
                    <uid>0</uid>
                    <gid>0</gid>
                    <user>root</user>
                    <group>root</group>
                  </mapper>
                </data>
                <data>
                  <type>link</type>
                  <linkName>/usr/bin/memdi</linkName>
                  <linkTarget>../share/memdi/memdi</linkTarget>
                  <symlink>true</symlink>
                </data>
                <data>
                  <src>${project.basedir}/LICENSE</src>
                  <dst>/usr/share/doc/memdi/copyright</dst>
                  <type>file</type>
                </data>
                <data>
                  <src>${project.basedir}/src/packaging/deb/memdi.conf</src>
                  <dst>/etc/memdi/memdi.conf</dst>
                  <type>file</type>
                  <conffile>true</conffile>
                </data>
                <data>
                  <src>${project.basedir}/src/packaging/deb/memdi.default</src>
                  <dst>/etc/default/memdi</dst>
                  <type>file</type>
                  <conffile>true</conffile>
                </data>
                <data>
                  <src>${project.basedir}/src/packaging/deb/memdi.service</src>
                  <dst>/usr/lib/systemd/system/memdi.service</dst>
                  <type>file</type>
                </data>
              </dataSet>
            </configuration>
          </execution>
        </executions>
      </plugin>

      <!-- The jars of sources and Javadoc are for an IDE, so only mvn install takes the time. Maven's own
           execution would install before they are made: a later one replaces it. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-source-plugin</artifactId>
        <version>${maven-source-plugin.version}</version>
        <executions>
          <execution>
            <id>sources</id>
            <phase>install</phase>
            <goals>
              <goal>jar-no-fork</goal>
            </goals>
            <configuration>
              <excludeResources>true</excludeResources>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-javadoc-plugin</artifactId>
        <version>${maven-javadoc-plugin.version}</version>
        <executions>
          <execution>
            <id>javadoc</id>
            <phase>install</phase>
            <goals>
              <goal>jar</goal>
            </goals>
            <configuration>
              <show>public</show>
              <doclint>none</doclint>
              <quiet>true</quiet>
              <release>${java.release}</release>
              <sourceFileIncludes>
                <sourceFileInclude>dev/memdi/*.java</sourceFileInclude>
                <sourceFileInclude>dev/memdi/api/*.java</sourceFileInclude>
                <sourceFileInclude>dev/memdi/engine/*.java</sourceFileInclude>
                <sourceFileInclude>dev/memdi/jcache/*.java</sourceFileInclude>
                <sourceFileInclude>dev/memdi/pekko/*.java</sourceFileInclude>
                <sourceFileInclude>dev/memdi/testkit/*.java</sourceFileInclude>
              </sourceFileIncludes>
              <sourceFileExcludes>
                <sourceFileExclude>dev/memdi/Main.java</sourceFileExclude>
              </sourceFileExcludes>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-install-plugin</artifactId>
        <version>${maven-install-plugin.version}</version>
        <executions>
          <execution>
            <id>default-install</id>
            <phase>none</phase>
          </execution>
          <execution>
            <id>install-all-jars</id>
            <goals>
              <goal>install</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- javac's warnings, Error Prone, NullAway and the format: mvn test -Plint -DskipTests -->
    <profile>
      <id>lint</id>
      <properties>
        <lint.skip>false</lint.skip>
      </properties>
    </profile>
    <!-- The archive, the Debian package and the start cache. -->
    <profile>
      <id>release</id>
      <properties>
        <packaging.skip>false</packaging.skip>
      </properties>
    </profile>
    <!-- A test that is named with -Dtest runs also if it is long, and prints its output. -->
    <profile>
      <id>named-tests</id>
      <activation>
        <property>
          <name>test</name>
        </property>
      </activation>
      <properties>
        <test.excluded>soak</test.excluded>
        <test.logs.to-file>false</test.logs.to-file>
        <test.jvm.compiler>-XX:TieredStopAtLevel=4</test.jvm.compiler>
      </properties>
    </profile>
    <!-- What is installed is made by a shell script, and for systems that have a shell. -->
    <profile>
      <id>windows</id>
      <activation>
        <os>
          <family>windows</family>
        </os>
      </activation>
      <properties>
        <packaging.skip>true</packaging.skip>
      </properties>
    </profile>
    <!-- Simulations on every core for a given time: mvn test -Psoak -Dsoak.minutes=60 -Dsoak.seed=1 -->
    <profile>
      <id>soak</id>
      <properties>
        <test>SoakTest</test>
        <test.excluded>long</test.excluded>
        <test.logs.to-file>false</test.logs.to-file>
        <test.jvm.compiler>-XX:TieredStopAtLevel=4</test.jvm.compiler>
      </properties>
    </profile>
    <!-- The formatter runs in Maven's own JVM and cannot be loaded by an older one. -->
    <profile>
      <id>formatting</id>
      <activation>
        <jdk>[21,)</jdk>
      </activation>
      <build>
        <plugins>
          <plugin>
            <groupId>com.diffplug.spotless</groupId>
            <artifactId>spotless-maven-plugin</artifactId>
            <executions>
              <execution>
                <id>formatting</id>
                <phase>process-test-classes</phase>
                <goals>
                  <goal>check</goal>
                </goals>
                <configuration>
                  <skip>${lint.skip}</skip>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
