package dev.memdi;

import static java.util.stream.Collectors.joining;

import dev.memdi.api.Internal;
import java.lang.reflect.AccessibleObject;
import java.lang.reflect.AnnotatedElement;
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
 * Prints the public and protected signatures of types, and of all of memdi's types that these
 * reach. It leaves out what is {@link Internal}.
 */
final class ApiSignatures {
  private static final Pattern OWN_TYPE =
      Pattern.compile("dev\\.memdi\\.([a-z]\\w*\\.)*[A-Z][\\w$]*");
  private static final Pattern OMITTED =
      Pattern.compile(
          "\\b(public |synchronized |(java\\.([a-z]+\\.)+|dev\\.memdi\\.(api\\.)?)(?=[A-Z]))");

  private final Map<String, String> textByType = new TreeMap<>();

  ApiSignatures(List<Class<?>> entryPoints) {
    entryPoints.forEach(this::add);
  }

  String text() {
    return String.join("\n", textByType.values());
  }

  boolean has(Class<?> type) {
    return textByType.containsKey(type.getName());
  }

  static boolean isInternal(Class<?> type) {
    return Stream.<AnnotatedElement>of(type, type.getNestHost(), type.getPackage())
        .anyMatch(it -> it.isAnnotationPresent(Internal.class));
  }

  private void add(Class<?> type) {
    if (has(type) || !isVisible(type.getModifiers()) || isInternal(type)) {
      return;
    }
    String name = type.getName();
    List<String> lines = declaration(type);
    lines.addAll(members(type));
    textByType.put(
        name,
        lines.stream()
            .map(line -> OMITTED.matcher(line).replaceAll(""))
            .collect(joining("\n  ", name + "\n  ", "\n")));
    lines.stream()
        .flatMap(line -> OWN_TYPE.matcher(line).results())
        .forEach(exposed -> add(load(exposed.group())));
    add(type.getNestHost());
    Stream.of(type.getDeclaredClasses()).forEach(this::add);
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
    if (isVisible(member.getModifiers())
        && !member.isSynthetic()
        && !member.isAnnotationPresent(Internal.class)) {
      byName.put(
          (member instanceof Constructor<?> ? "" : member.getName()) + " " + signature,
          signature.replace(member.getDeclaringClass().getName() + ".", ""));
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

  static Class<?> load(String name) {
    try {
      return Class.forName(name, false, ApiSignatures.class.getClassLoader());
    } catch (ClassNotFoundException e) {
      throw new LinkageError(name, e);
    }
  }
}
