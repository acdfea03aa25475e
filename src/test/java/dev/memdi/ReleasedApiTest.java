package dev.memdi;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.Attributes;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.attribute.RecordComponentInfo;
import java.lang.reflect.AccessFlag;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** The part of the API check that japicmp lacks. It reads the jars in {@code src/test/compat}. */
class ReleasedApiTest {
  /**
   * The records that a later release has changed, by the jar that has their old form. The upgrade
   * notes name them. Add no more: a record pattern compiles only with exactly its components.
   */
  private static final List<String> CHANGED_BEFORE_THIS_CHECK =
      List.of(
          "api-f9b4c77.jar ClusterAdministration$Verdict$Accepted",
          "api-f9b4c77.jar ClusterView",
          "api-f9b4c77.jar ClusterView$Node",
          "api-f9b4c77.jar CopyStream$Page",
          "api-f9b4c77.jar Keyspace",
          "api-f9b4c77.jar LoggedCommand$Client",
          "api-f9b4c77.jar Request",
          "api-f9b4c77.jar Routers",
          "api-f9b4c77.jar Status$Member",
          "api-f9b4c77.jar Status$Node",
          "api-f9b4c77.jar WriteBounds",
          "api-0.1.0.jar ClusterPlacement$Node",
          "api-0.1.0.jar ClusterView",
          "api-0.1.0.jar ClusterView$Node",
          "api-0.1.0.jar Request",
          "api-0.1.0.jar Status$Member",
          "api-0.1.0.jar WriteBounds",
          "api-0.2.0.jar ClusterView",
          "api-0.2.0.jar ClusterView$Node",
          "api-0.2.0.jar Request",
          "api-0.2.0.jar WriteBounds");

  private static final Map<String, List<ClassModel>> classesByJar = new TreeMap<>();

  @BeforeAll
  static void readJars() throws IOException {
    try (DirectoryStream<Path> jars =
        Files.newDirectoryStream(Path.of("src/test/compat"), "api-*.jar")) {
      for (Path jar : jars) {
        classesByJar.put(jar.getFileName().toString(), classesOf(jar));
      }
    }
    assertThat(classesByJar).isNotEmpty();
  }

  private static List<ClassModel> classesOf(Path jar) throws IOException {
    List<ClassModel> classes = new ArrayList<>();
    try (ZipFile zip = new ZipFile(jar.toFile())) {
      for (ZipEntry entry : zip.stream().filter(e -> e.getName().endsWith(".class")).toList()) {
        classes.add(parse(zip.getInputStream(entry)));
      }
    }
    return classes;
  }

  private static ClassModel parse(InputStream file) throws IOException {
    try (file) {
      return ClassFile.of().parse(file.readAllBytes());
    }
  }

  @Test
  void releasedRecordsKeepTheirComponents() throws IOException {
    Map<String, String> changes = new TreeMap<>();
    for (var jar : classesByJar.entrySet()) {
      for (ClassModel released : jar.getValue()) {
        if (!released.flags().has(AccessFlag.PUBLIC) || components(released).isEmpty()) {
          continue;
        }
        String name = released.thisClass().asInternalName();
        InputStream file = ClassLoader.getSystemResourceAsStream(name + ".class");
        Optional<List<String>> now = file == null ? Optional.empty() : components(parse(file));
        if (!now.equals(components(released))) {
          changes.put(
              jar.getKey() + " " + released.thisClass().asSymbol().displayName(),
              components(released).orElseThrow() + " is now " + now.orElse(null));
        }
      }
    }

    assertThat(changes.keySet())
        .as(() -> "records whose components have changed: " + changes)
        .containsExactlyInAnyOrderElementsOf(CHANGED_BEFORE_THIS_CHECK);
  }

  /** The types and names in their order; empty if the class is no record. */
  private static Optional<List<String>> components(ClassModel type) {
    return type.findAttribute(Attributes.record())
        .map(record -> record.components().stream().map(ReleasedApiTest::describe).toList());
  }

  private static String describe(RecordComponentInfo component) {
    return component
            .findAttribute(Attributes.signature())
            .map(generic -> generic.signature().stringValue())
            .orElse(component.descriptor().stringValue())
        + component.name().stringValue();
  }

  @Test
  void japicmpComparesEachPackageOfEachJar() throws IOException {
    String pom = Files.readString(Path.of("pom.xml"));

    classesByJar.forEach((jar, classes) -> {
      assertThat(pom.contains("/src/test/compat/" + jar + "</path>")).as(jar).isTrue();
      assertThat(classes.stream().map(type -> type.thisClass().asSymbol().packageName()).distinct())
          .as("the packages of %s that pom.xml does not include", jar)
          .filteredOn(name -> !pom.contains("<include>" + name + "</include>"))
          .isEmpty();
    });
  }
}
