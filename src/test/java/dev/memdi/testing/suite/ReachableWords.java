package dev.memdi.testing.suite;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.classfile.Attributes;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.CodeElement;
import java.lang.classfile.MethodModel;
import java.lang.classfile.constantpool.MemberRefEntry;
import java.lang.classfile.constantpool.MethodHandleEntry;
import java.lang.classfile.constantpool.PoolEntry;
import java.lang.classfile.constantpool.StringEntry;
import java.lang.classfile.instruction.ConstantInstruction.LoadConstantInstruction;
import java.lang.classfile.instruction.FieldInstruction;
import java.lang.classfile.instruction.InvokeDynamicInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.reflect.AccessFlag;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The words in the strings of all test code that some test classes can reach, and in the scripts
 * whose files or folders these strings name. {@code .ci/run only} prepares a program or a package
 * only if its name is among them, so there is no list of each class's needs to keep up to date.
 *
 * <p>A test that runs a program only from a page of the manual must name it, as in an assumption.
 * Otherwise it fails where the program is missing, since the suite allows no skipped test.
 */
public final class ReachableWords {
  /** A path is one word, so {@code conf/helm} does not ask for the program {@code helm}. */
  private static final Pattern WORD = Pattern.compile("[\\w/-]+(\\.[\\w/-]+)*");

  private static final Pattern SCRIPTS = Pattern.compile("(multi-jvm-tests|examples)/[\\w/.-]+");
  private static final Path TEST_CODE = Path.of("target", "test-classes");

  private final Map<String, Optional<ClassModel>> classes = new HashMap<>();
  private final Set<String> followed = new HashSet<>();
  private final Set<String> words = new TreeSet<>();

  private ReachableWords() {}

  /** Takes the arguments of {@code .ci/run only}, and prints each word on a line. */
  public static void main(String[] arguments) throws IOException {
    List<String> all = testClasses();
    List<String> named = new ArrayList<>();
    for (String name : Stream.of(arguments).filter(it -> !it.startsWith("-D")).toList()) {
      if (!named.addAll(all.stream().filter(it -> ("." + it).endsWith("." + name)).toList())) {
        throw new IllegalArgumentException("There is no test class " + name);
      }
    }
    of(named).forEach(System.out::println);
  }

  /** Returns the full names of all classes of the test code. */
  static List<String> testClasses() throws IOException {
    try (Stream<Path> files = Files.walk(TEST_CODE)) {
      return files
          .map(file -> TEST_CODE.relativize(file).toString().replace(File.separatorChar, '.'))
          .filter(file -> file.endsWith(".class"))
          .map(file -> file.substring(0, file.lastIndexOf('.')))
          .toList();
    }
  }

  /** Takes the full names of classes. */
  static Set<String> of(List<String> tests) {
    ReachableWords reachable = new ReachableWords();
    for (String test : tests) {
      String name = test.replace('.', '/');
      ClassModel type = reachable.find(name).orElseThrow();
      reachable.follow(name, _ -> true);
      type.findAttribute(Attributes.nestMembers()).stream()
          .flatMap(nest -> nest.nestMembers().stream())
          .forEach(nested -> reachable.follow(nested.asInternalName(), _ -> true));
    }
    return reachable.words;
  }

  /** Follows these methods of the class and of its supertypes, and their static initializers. */
  private void follow(String name, Predicate<MethodModel> wanted) {
    find(name)
        .ifPresent(type -> {
          for (MethodModel method : type.methods()) {
            if ((wanted.test(method) || method.methodName().equalsString("<clinit>"))
                && followed.add(name + "." + method.methodName() + method.methodType())) {
              method.code().ifPresent(code -> code.forEach(this::read));
            }
          }
          type.superclass().ifPresent(parent -> follow(parent.asInternalName(), wanted));
          type.interfaces().forEach(parent -> follow(parent.asInternalName(), wanted));
        });
  }

  private void read(CodeElement element) {
    switch (element) {
      case LoadConstantInstruction load -> read(load.constantEntry());
      case FieldInstruction access -> read(access.field());
      case InvokeInstruction call -> read(call.method());
      // lambdas, method references and the constant parts of concatenated strings
      case InvokeDynamicInstruction call ->
          call.invokedynamic().bootstrap().arguments().forEach(this::read);
      default -> {}
    }
  }

  private void read(PoolEntry constant) {
    switch (constant) {
      case StringEntry text -> add(text.stringValue());
      case MethodHandleEntry handle -> read(handle.reference());
      // Any method of a new object may run, since a call through an interface names no class.
      case MemberRefEntry member when member.name().equalsString("<init>") ->
          follow(member.owner().asInternalName(), method -> !method.flags().has(AccessFlag.STATIC));
      case MemberRefEntry member ->
          follow(
              member.owner().asInternalName(),
              method -> method.methodName().equalsString(member.name().stringValue()));
      default -> {}
    }
  }

  private void add(String text) {
    WORD.matcher(text).results().forEach(word -> words.add(word.group()));
    SCRIPTS.matcher(text).results().forEach(place -> readScripts(Path.of(place.group())));
  }

  private void readScripts(Path place) {
    if (Files.exists(place) && followed.add(place.toString())) {
      try (Stream<Path> files = Files.walk(place, 1)) {
        for (Path file : files.filter(Files::isRegularFile).toList()) {
          String text = Files.readString(file, ISO_8859_1);
          if (text.startsWith("#!")) {
            add(text);
          }
        }
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  /** Finds only test code. */
  private Optional<ClassModel> find(String name) {
    return classes.computeIfAbsent(
        name,
        _ -> {
          Path file = TEST_CODE.resolve(name + ".class");
          try {
            return Files.exists(file) ? Optional.of(ClassFile.of().parse(file)) : Optional.empty();
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        });
  }
}
