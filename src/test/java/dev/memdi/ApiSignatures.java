package dev.memdi;

import static java.util.stream.Collectors.joining;

import dev.memdi.api.Internal;
import java.lang.reflect.AccessibleObject;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Prints the public and protected signatures of types. {@link Internal} types appear only by name,
 * and so do memdi's other types that the signatures expose.
 */
final class ApiSignatures {
  private static final Pattern OWN_TYPE =
      Pattern.compile("dev\\.memdi\\.([a-z]\\w*\\.)*[A-Z][\\w$]*");
  private static final Pattern OMITTED =
      Pattern.compile(
          "\\b(public |synchronized |(java\\.([a-z]+\\.)+|dev\\.memdi\\.(api\\.)?)(?=[A-Z]))");

  private final Map<String, String> textByType = new TreeMap<>();
  private final List<String> classNames;

  private ApiSignatures(List<String> classNames) {
    this.classNames = classNames;
  }

  static String of(List<String> classNames) {
    ApiSignatures signatures = new ApiSignatures(classNames);
    classNames.forEach(signatures::add);
    return String.join("\n", signatures.textByType.values());
  }

  private void add(String name) {
    Class<?> type = load(name);
    if (textByType.containsKey(name) || !isVisible(type.getModifiers())) {
      return;
    }
    if (type.getNestHost().isAnnotationPresent(Internal.class)
        || type.isAnnotationPresent(Internal.class)
        || type.getPackage().isAnnotationPresent(Internal.class)) {
      textByType.put(name, name + " @Internal\n");
      return;
    }
    if (!classNames.contains(type.getNestHost().getName())) {
      textByType.put(name, name + " (exposed)\n");
      return;
    }
    List<String> lines = declaration(type);
    lines.addAll(members(type));
    textByType.put(
        name,
        lines.stream()
            .map(line -> OMITTED.matcher(line).replaceAll(""))
            .collect(joining("\n  ", name + "\n  ", "\n")));
    lines.stream()
        .filter(line -> !line.startsWith("@Internal"))
        .flatMap(line -> OWN_TYPE.matcher(line).results())
        .forEach(exposed -> add(exposed.group()));
    Stream.of(type.getDeclaredClasses()).forEach(nested -> add(nested.getName()));
  }

  private static List<String> declaration(Class<?> type) {
    List<String> lines = new ArrayList<>();
    String head = type.toGenericString();
    if (type.isRecord()) {
      head +=
          Stream.of(type.getRecordComponents())
              .map(
                  component -> component.getGenericType().getTypeName() + " " + component.getName())
              .collect(joining(", ", "(", ")"));
    }
    lines.add(head);
    Type parent = type.getGenericSuperclass();
    if (parent != null && !parent.equals(Object.class) && !type.isRecord() && !type.isEnum()) {
      lines.add("extends " + parent.getTypeName());
    }
    Stream.of(type.getGenericInterfaces())
        .forEach(it -> lines.add("implements " + it.getTypeName()));
    if (type.isEnum()) {
      Stream.of(type.getFields())
          .filter(Field::isEnumConstant)
          .forEach(constant -> lines.add("constant " + constant.getName()));
    } else if (type.isSealed()) {
      Stream.of(type.getPermittedSubclasses())
          .map(permitted -> "permits " + permitted.getName())
          .sorted()
          .forEach(lines::add);
    }
    return lines;
  }

  /** The type's own members, and those that it inherits from a class that users can't see. */
  private static List<String> members(Class<?> type) {
    Map<String, String> byName = new TreeMap<>();
    for (Field field : type.getDeclaredFields()) {
      if (!field.isEnumConstant()) {
        put(byName, field, field.toGenericString());
      }
    }
    for (Constructor<?> constructor : type.getDeclaredConstructors()) {
      put(byName, constructor, constructor.toGenericString().replace(type.getName() + "(", "new("));
    }
    for (Method method : type.getDeclaredMethods()) {
      if (!isImplied(type, method)) {
        put(byName, method, method.toGenericString());
      }
    }
    List<String> lines = new ArrayList<>(byName.values());
    Stream.concat(
            Stream.<Class<?>>ofNullable(type.getSuperclass()), Stream.of(type.getInterfaces()))
        .filter(parent -> !isVisible(parent.getModifiers()))
        .forEach(parent -> lines.addAll(members(parent)));
    return lines;
  }

  private static <M extends AccessibleObject & Member> void put(
      Map<String, String> byName, M member, String signature) {
    if (isVisible(member.getModifiers()) && !member.isSynthetic()) {
      byName.put(
          (member instanceof Constructor<?> ? "" : member.getName()) + " " + signature,
          (member.isAnnotationPresent(Internal.class) ? "@Internal " : "")
              + signature.replace(member.getDeclaringClass().getName() + ".", ""));
    }
  }

  /** Whether every object has the method, or the declaration of its enum or record implies it. */
  private static boolean isImplied(Class<?> type, Method method) {
    String call =
        Stream.of(method.getParameterTypes())
            .map(Class::getSimpleName)
            .collect(joining(",", method.getName() + "(", ")"));
    return switch (call) {
      case "equals(Object)", "hashCode()", "toString()" -> true;
      case "values()", "valueOf(String)" -> type.isEnum() || isAccessor(type, method);
      default -> isAccessor(type, method);
    };
  }

  private static boolean isAccessor(Class<?> type, Method method) {
    return type.isRecord()
        && Stream.of(type.getRecordComponents()).anyMatch(it -> it.getAccessor().equals(method));
  }

  private static boolean isVisible(int modifiers) {
    return Modifier.isPublic(modifiers) || Modifier.isProtected(modifiers);
  }

  private static Class<?> load(String name) {
    try {
      return Class.forName(name, false, ApiSignatures.class.getClassLoader());
    } catch (ClassNotFoundException e) {
      throw new LinkageError(name, e);
    }
  }
}
