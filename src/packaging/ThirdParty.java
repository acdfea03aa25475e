import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Comparator.comparing;
import static java.util.stream.Collectors.joining;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import javax.xml.XMLConstants;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.xpath.XPath;
import javax.xml.xpath.XPathFactory;
import javax.xml.xpath.XPathNodes;
import org.w3c.dom.Document;
import org.w3c.dom.Node;

/**
 * Writes THIRD-PARTY, which has the licences of the bundled jars. It reads only local files.
 *
 * <p>A jar's POM names its licences and its project. Its texts come from three places:
 *
 * <ul>
 *   <li>the licence and notice files in the jar;
 *   <li>{@code licenses/common}, for licences whose text is the same for all projects;
 *   <li>the files in {@code licenses}, for what a jar lacks. The first line of each has the
 *       patterns of its jars, and the second says where the text was copied from.
 * </ul>
 */
final class ThirdParty {
  private static final Path KEPT = Path.of("src/packaging/licenses");
  private static final String APACHE = "Apache-2.0";
  private static final Pattern NATIVE_CODE = Pattern.compile("\\.(so|dll|dylib|jnilib)$");
  private static final Pattern LICENCE_FILE = Pattern.compile("LICEN[CS]E|COPYING");
  private static final Pattern NOTICE_FILE = Pattern.compile("NOTICE");
  private static final String INTRODUCTION =
      """
      The licences of memdi and its libraries

      memdi is under the Apache License 2.0, which is text 1. This file lists each jar in memdi's
      folder lib, with its licence, its project, and the numbers of its licence texts and notices.
      The texts follow the list. Each project publishes its source code.

      The jars are unchanged copies from Maven Central, with one exception: the container image
      leaves out RocksDB's native libraries for other CPUs.
      """;

  private record Text(int number, String title, String content) {}

  private final XPath xpath = XPathFactory.newInstance().newXPath();
  private final Map<String, Text> textsByWords = new LinkedHashMap<>();
  private final List<String> problems = new ArrayList<>();
  private final Path repository;

  private ThirdParty(Path repository) {
    this.repository = repository;
  }

  /** Takes the build's folder, Maven's local repository, and the run-time class path. */
  public static void main(String[] arguments) throws Exception {
    Path target = Path.of(arguments[0]);
    // The class path has jars that are not bundled, and lib may have jars of earlier builds.
    List<Path> jars =
        Stream.of(arguments[2].split(File.pathSeparator))
            .map(Path::of)
            .filter(jar -> Files.isRegularFile(target.resolve("lib").resolve(jar.getFileName())))
            .sorted(comparing(jar -> jar.getFileName().toString()))
            .toList();
    ThirdParty licences = new ThirdParty(Path.of(arguments[1]));
    String content = licences.describeAll(jars);
    if (!licences.problems.isEmpty()) {
      licences.problems.forEach(problem -> System.err.println("THIRD-PARTY: " + problem));
      System.exit(1);
    }
    Files.writeString(target.resolve("THIRD-PARTY"), content);
  }

  /**
   * Returns the SPDX identifiers for the names in a POM, or none if nobody has reviewed them. A
   * choice of licences is reviewed as a whole: RocksDB's offer of the GPL admits no other library.
   */
  private static List<String> identifiers(String names) {
    return switch (names) {
      case APACHE,
          "Apache 2",
          "Apache 2.0",
          "Apache License, Version 2.0",
          "The Apache License, Version 2.0",
          "The Apache Software License, Version 2.0",
          "The Apache Software License, version 2.0" ->
          List.of(APACHE);
      case "BSD 2-Clause License" -> List.of("BSD-2-Clause");
      case "BSD-3-Clause", "The BSD License", "Go License" -> List.of("BSD-3-Clause");
      case "MIT", "MIT license" -> List.of("MIT");
      case "MIT-0" -> List.of("MIT-0");
      case "Apache License 2.0 | GNU General Public License, version 2" ->
          List.of(APACHE, "GPL-2.0-only");
      case "EPL-2.0 | LGPL-2.1-only" -> List.of("EPL-2.0", "LGPL-2.1-only");
      case "Public Domain, per Creative Commons CC0 | BSD-2-Clause" ->
          List.of("CC0-1.0", "BSD-2-Clause");
      default -> List.of();
    };
  }

  private String describeAll(List<Path> jars) throws Exception {
    StringBuilder out = new StringBuilder(INTRODUCTION);
    number(APACHE, Files.readString(commonText(APACHE)));
    for (Path jar : jars) {
      out.append(describe(jar));
    }
    for (Text text : textsByWords.values()) {
      String rule = "=".repeat(100);
      out.append("\n%s\nText %s: %s\n%1$s\n\n".formatted(rule, text.number, text.title));
      out.append(text.content).append('\n');
    }
    return out.toString();
  }

  private String describe(Path jar) throws Exception {
    String name = jar.getFileName().toString();
    Path version = jar.getParent();
    Path pom = pom(version.getParent(), version.getFileName().toString());
    String declared = inherited(pom, "/project/licenses/license/name");
    List<String> licences = identifiers(declared);
    if (licences.isEmpty()) {
      problems.add(
          "%s has the unknown licence \"%s\". If memdi may bundle it, add the licence to %s."
              .formatted(name, declared, KEPT.resolveSibling("ThirdParty.java")));
    }
    Set<Integer> numbers = new TreeSet<>();
    boolean hasKeptText = numbers.addAll(keptTexts(jar.getFileName()));
    boolean hasOwnText;
    try (ZipFile zip = new ZipFile(jar.toFile())) {
      List<Integer> own = textsIn(zip, name, LICENCE_FILE);
      hasOwnText = !own.isEmpty();
      numbers.addAll(own);
      numbers.addAll(textsIn(zip, name, NOTICE_FILE));
      // A POM does not name the libraries that are linked into native code.
      if (!hasKeptText && !entries(zip, NATIVE_CODE).isEmpty()) {
        problems.add(
            "%s has native code. Add the licences of its parts to %s.".formatted(name, KEPT));
      }
    }
    for (String licence : licences) {
      if (Files.exists(commonText(licence))) {
        numbers.add(number(licence, Files.readString(commonText(licence))));
      } else if (!hasKeptText && !hasOwnText) {
        problems.add(
            "%s lacks the text of %s. Add it to %s, with the project's copyright lines."
                .formatted(name, licence, KEPT));
      }
    }
    String url = inherited(pom, "/project/url");
    if (url.isEmpty()) {
      url = inherited(pom, "/project/scm/url");
    }
    if (!url.matches("https?://[^$]+")) {
      problems.add("%s has no project URL in its POM, but \"%s\".".formatted(name, url));
    }
    return "\n%s\n  Licence: %s\n  Project: %s\n  Texts:   %s\n"
        .formatted(
            name,
            String.join(" or ", licences),
            url,
            numbers.stream().map(String::valueOf).collect(joining(", ")));
  }

  private static Path commonText(String licence) {
    return licence.equals(APACHE) ? Path.of("LICENSE") : KEPT.resolve("common", licence + ".txt");
  }

  private List<Integer> keptTexts(Path jar) throws IOException {
    List<Integer> numbers = new ArrayList<>();
    try (Stream<Path> files = Files.list(KEPT)) {
      for (Path file : files.filter(f -> f.toString().endsWith(".txt")).sorted().toList()) {
        String[] jarsAndText = Files.readString(file).split("\n", 2);
        String patterns = jarsAndText[0].replace("Jars: ", "").replace(' ', ',');
        if (jar.getFileSystem().getPathMatcher("glob:{" + patterns + "}").matches(jar)) {
          numbers.add(number(file.getFileName().toString().replace(".txt", ""), jarsAndText[1]));
        }
      }
    }
    return numbers;
  }

  private List<Integer> textsIn(ZipFile zip, String jar, Pattern names) throws IOException {
    List<Integer> numbers = new ArrayList<>();
    for (String name : entries(zip, names)) {
      String content = new String(zip.getInputStream(zip.getEntry(name)).readAllBytes(), UTF_8);
      numbers.add(number(name + " in " + jar, content));
    }
    return numbers;
  }

  private static List<String> entries(ZipFile zip, Pattern names) {
    return zip.stream()
        .map(ZipEntry::getName)
        .filter(name -> !name.endsWith("/") && !name.endsWith(".class"))
        .filter(names.asPredicate())
        .sorted()
        .toList();
  }

  /** Returns the number of a text. Texts that differ only in white space share one. */
  private int number(String title, String content) {
    String lines = content.lines().collect(joining("\n")).stripTrailing();
    Text text = new Text(textsByWords.size() + 1, title, lines);
    return textsByWords.computeIfAbsent(content.replaceAll("\\s+", ""), words -> text).number;
  }

  /** Returns the values in a POM, or else in its nearest ancestor that has any. */
  private String inherited(Path pom, String path) throws Exception {
    DocumentBuilderFactory parsers = DocumentBuilderFactory.newInstance();
    parsers.setAttribute(XMLConstants.ACCESS_EXTERNAL_DTD, "");
    Document project = parsers.newDocumentBuilder().parse(pom.toFile());
    List<String> values = new ArrayList<>();
    for (Node node : xpath.evaluateExpression(path, project, XPathNodes.class)) {
      values.add(node.getTextContent().strip());
    }
    String group = xpath.evaluate("normalize-space(/project/parent/groupId)", project);
    if (!values.isEmpty() || group.isEmpty()) {
      return String.join(" | ", values);
    }
    String artifact = xpath.evaluate("normalize-space(/project/parent/artifactId)", project);
    String version = xpath.evaluate("normalize-space(/project/parent/version)", project);
    return inherited(pom(repository.resolve(group.replace('.', '/'), artifact), version), path);
  }

  private static Path pom(Path artifact, String version) {
    return artifact.resolve(version, artifact.getFileName() + "-" + version + ".pom");
  }
}
