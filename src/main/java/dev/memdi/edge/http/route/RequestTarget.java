package dev.memdi.edge.http.route;

import dev.memdi.api.Bytes;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The path segments and query parameters of a request line. Segments are still percent-encoded,
 * since an encoded slash does not separate them; parameters are decoded.
 */
public record RequestTarget(List<String> segments, Map<String, Bytes> query) {

  /** Parses the target of a request line: {@code /path?query} or an absolute URI. */
  public static RequestTarget parse(String raw) {
    String rest = raw;
    int scheme = rest.indexOf("://");
    if (!rest.startsWith("/") && scheme >= 0) {
      int slash = rest.indexOf('/', scheme + 3);
      rest = slash < 0 ? "/" : rest.substring(slash);
    }
    int mark = rest.indexOf('?');
    String path = mark < 0 ? rest : rest.substring(0, mark);
    String query = mark < 0 ? "" : rest.substring(mark + 1);
    String relative = path.startsWith("/") ? path.substring(1) : path;
    return new RequestTarget(List.of(relative.split("/", -1)), parameters(query));
  }

  /** Parses the parameters of a query, or of a form's body, which has the same format. */
  public static Map<String, Bytes> parameters(String text) {
    Map<String, Bytes> parameters = new LinkedHashMap<>();
    for (String pair : text.split("&", -1)) {
      if (pair.isEmpty()) {
        continue;
      }
      int equals = pair.indexOf('=');
      String name = equals < 0 ? pair : pair.substring(0, equals);
      String value = equals < 0 ? "" : pair.substring(equals + 1);
      String decoded =
          PercentCoding.decodeForm(name)
              .flatMap(Utf8::text)
              .orElseThrow(() ->
                  Rejection.invalid("the name of a parameter has an invalid escape: " + name));
      Bytes bytes =
          PercentCoding.decodeForm(value)
              .orElseThrow(() ->
                  Rejection.invalid("parameter '%s' has an invalid escape".formatted(decoded)));
      if (parameters.put(decoded, bytes) != null) {
        throw Rejection.invalid("parameter '%s' is given twice".formatted(decoded));
      }
    }
    return parameters;
  }
}
