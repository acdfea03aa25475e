package dev.memdi.admin.json;

import com.fasterxml.jackson.annotation.JacksonAnnotationsInside;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.datatype.jdk8.Jdk8Module;
import java.io.IOException;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.util.List;

/**
 * Maps records to JSON objects, with a field for each component.
 *
 * <p>Reading tolerates other releases: it ignores unknown fields, and a missing or null field
 * becomes empty, zero or false. Only a nested record must be present.
 */
public final class RecordJson {
  /** Leaves out the field for an empty text, list or {@code Optional}. */
  @Retention(RetentionPolicy.RUNTIME)
  @JacksonAnnotationsInside
  @JsonInclude(JsonInclude.Include.NON_EMPTY)
  @interface OmitIfEmpty {}

  /** Writes null for an empty text. An empty {@code Optional} is null without this. */
  @Retention(RetentionPolicy.RUNTIME)
  @JacksonAnnotationsInside
  @JsonSerialize(using = TextOrNull.class)
  @interface NullIfEmpty {}

  static final class TextOrNull extends JsonSerializer<String> {
    @Override
    public void serialize(String text, JsonGenerator json, SerializerProvider all)
        throws IOException {
      json.writeString(text.isEmpty() ? null : text);
    }
  }

  private static final JsonSetter.Value EMPTY = JsonSetter.Value.forValueNulls(Nulls.AS_EMPTY);

  private static final JsonMapper MAPPER =
      JsonMapper.builder()
          .addModule(new Jdk8Module())
          .disable(MapperFeature.AUTO_DETECT_IS_GETTERS)
          .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
          .enable(DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES)
          .withConfigOverride(String.class, type -> type.setSetterInfo(EMPTY))
          .withConfigOverride(List.class, type -> type.setSetterInfo(EMPTY))
          .build();

  private RecordJson() {}

  public static void write(JsonGenerator json, Record record) throws IOException {
    MAPPER.writeValue(json, record);
  }

  static String text(Record record) throws JsonProcessingException {
    return MAPPER.writeValueAsString(record);
  }

  public static <T> T read(String json, Class<T> record) throws JsonProcessingException {
    return MAPPER.readValue(json, record);
  }
}
