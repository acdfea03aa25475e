package dev.memdi.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.SourcePositions;
import com.sun.source.util.TreeScanner;
import com.sun.source.util.Trees;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Methods stay small enough to read. Files and packages have no limit, only one job. */
@Tag("long")
@Tag("ci")
class SourceSizeTest {
  private static final int METHOD_LINES = 70;

  private static final Path MAIN = Path.of("src/main/java");

  @Test
  void noMethodIsTooLong() throws IOException {
    assertThat(longMethods(MAIN, Path.of("src/test/java"), Path.of("multi-jvm-tests/java")))
        .isEmpty();
  }

  @Test
  void methodIsFoundWhenItHasOneLineTooMany(@TempDir Path folder) throws IOException {
    Files.writeString(
        folder.resolve("A.java"),
        "class A { void fits() {%s} void tooLong() {%s} }"
            .formatted("\n".repeat(METHOD_LINES - 1), "\n".repeat(METHOD_LINES)));

    assertThat(longMethods(folder)).singleElement().asString().contains("tooLong");
  }

  private static List<String> longMethods(Path... folders) throws IOException {
    JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
    List<String> found = new ArrayList<>();
    try (StandardJavaFileManager files = compiler.getStandardFileManager(null, null, null)) {
      var sources = files.getJavaFileObjectsFromPaths(sources(folders));
      var task = (JavacTask) compiler.getTask(null, files, null, null, null, sources);
      SourcePositions positions = Trees.instance(task).getSourcePositions();
      for (CompilationUnitTree unit : task.parse()) {
        new TreeScanner<Void, Void>() {
          @Override
          public Void visitMethod(MethodTree method, Void nothing) {
            long first = unit.getLineMap().getLineNumber(positions.getStartPosition(unit, method));
            long last = unit.getLineMap().getLineNumber(positions.getEndPosition(unit, method));
            if (last - first >= METHOD_LINES) {
              found.add(unit.getSourceFile().getName() + ":" + first + " " + method.getName());
            }
            return super.visitMethod(method, nothing);
          }
        }.scan(unit, null);
      }
    }
    return found;
  }

  private static List<Path> sources(Path... folders) throws IOException {
    List<Path> sources = new ArrayList<>();
    for (Path folder : folders) {
      try (Stream<Path> files = Files.walk(folder)) {
        files.filter(file -> file.toString().endsWith(".java")).forEach(sources::add);
      }
    }
    return sources;
  }
}
