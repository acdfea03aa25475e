package dev.memdi.api;

import java.util.regex.Pattern;

/** The names of storage engines: {@link #MEMORY}, {@link #ROCKSDB}, or the name of a class. */
@Internal
public final class EngineNames {
  /** All data is in the heap. */
  public static final String MEMORY = "memory";

  public static final String ROCKSDB = "rocksdb";

  /** The rule of {@link #isName}, for error messages. */
  public static final String RULE =
      "must be memory, rocksdb, or the full name of a class, such as com.example.MyEngine";

  private static final Pattern CLASS = Pattern.compile("[A-Za-z_][\\w$]*(\\.[A-Za-z_][\\w$]*)+");

  private EngineNames() {}

  /** Whether a text can name an engine. It is then also a valid part of a file name. */
  public static boolean isName(String text) {
    return text.equals(MEMORY)
        || text.equals(ROCKSDB)
        || (text.length() <= 200 && CLASS.matcher(text).matches());
  }
}
