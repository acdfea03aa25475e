package dev.memdi.edge.http.route;

import java.util.Locale;
import java.util.Optional;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpRequest;

/** Joins the lines of a repeated header into one list (RFC 9110, 5.3). */
public final class HeaderLines {
  private HeaderLines() {}

  public static Optional<String> joined(HttpRequest request, String name) {
    Optional<String> first = request.getHeader(name).map(HttpHeader::value);
    if (first.isEmpty()) {
      return first;
    }
    String lowerCase = name.toLowerCase(Locale.ROOT);
    StringBuilder all = new StringBuilder();
    for (HttpHeader header : request.getHeaders()) {
      if (header.is(lowerCase)) {
        all.append(all.isEmpty() ? "" : ", ").append(header.value());
      }
    }
    return Optional.of(all.toString());
  }
}
