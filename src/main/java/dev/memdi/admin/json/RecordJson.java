package dev.memdi.admin.json;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.reflect.Method;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Maps records to JSON objects, with a field for each component. Jackson's data binding takes twice
 * as long to load, which each command would wait for.
 *
 * <p>Reading tolerates other releases: it ignores unknown fields, and a missing or null field
 * becomes empty, zero or false.
 */
public final class RecordJson {
  /** Leaves out the field for an empty text, list or {@code Optional}. */
  @Retention(RetentionPolicy.RUNTIME)
  @interface OmitIfEmpty {}

  /** Writes null for an empty text. An empty {@code Optional} is null without this. */
  @Retention(RetentionPolicy.RUNTIME)
  @interface NullIfEmpty {}

  private static final ClassValue<List<Method>> FIELDS =
      new ClassValue<>() {
        @Override
        protected List<Method> computeValue(Class<?> type) {
          return Stream.of(type.getRecordComponents()).map(RecordComponent::getAccessor).toList();
        }
      };

  private RecordJson() {}

  public static void write(JsonGenerator json, Record record) throws IOException {
    json.writeStartObject();
    for (Method field : FIELDS.get(record.getClass())) {
      Object value;
      try {
        value = field.invoke(record);
      } catch (ReflectiveOperationException e) {
        throw new IllegalStateException(e);
      }
      boolean isEmpty =
          value.equals("") || value.equals(List.of()) || value.equals(Optional.empty());
      if (isEmpty && field.isAnnotationPresent(NullIfEmpty.class)) {
        json.writeNullField(field.getName());
      } else if (!isEmpty || !field.isAnnotationPresent(OmitIfEmpty.class)) {
        json.writeFieldName(field.getName());
        writeValue(json, value);
      }
    }
    json.writeEndObject();
  }

  private static void writeValue(JsonGenerator json, Object value) throws IOException {
    switch (value) {
      case String text -> json.writeString(text);
      case Boolean flag -> json.writeBoolean(flag);
      case Double number -> json.writeNumber(number);
      case Number whole -> json.writeNumber(whole.longValue());
      case Optional<?> optional when optional.isPresent() -> writeValue(json, optional.get());
      case Optional<?> _ -> json.writeNull();
      case List<?> list -> {
        json.writeStartArray();
        for (Object element : list) {
          writeValue(json, element);
        }
        json.writeEndArray();
      }
      default -> write(json, (Record) value);
    }
  }

  public static <T> T read(JsonNode json, Class<T> record) {
    List<Method> fields = FIELDS.get(record);
    Class<?>[] types = fields.stream().map(Method::getReturnType).toArray(Class<?>[]::new);
    Object[] values =
        fields.stream()
            .map(field -> readValue(json.path(field.getName()), field.getGenericReturnType()))
            .toArray();
    try {
      return record.getConstructor(types).newInstance(values);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(e);
    }
  }

  private static Object readValue(JsonNode json, Type type) {
    boolean isAbsent = json.isMissingNode() || json.isNull();
    if (type instanceof ParameterizedType container) {
      Type element = container.getActualTypeArguments()[0];
      if (container.getRawType().equals(List.class)) {
        return json.valueStream().map(each -> readValue(each, element)).toList();
      }
      return isAbsent ? Optional.empty() : Optional.of(readValue(json, element));
    }
    Class<?> plain = (Class<?>) type;
    return switch (plain.getSimpleName()) {
      case "String" -> isAbsent ? "" : json.asText();
      case "boolean", "Boolean" -> json.asBoolean();
      case "int", "Integer" -> json.asInt();
      case "long", "Long" -> json.asLong();
      case "double", "Double" -> json.asDouble();
      default -> read(json, plain);
    };
  }
}
