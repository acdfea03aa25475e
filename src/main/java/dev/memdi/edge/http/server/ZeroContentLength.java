package dev.memdi.edge.http.server;

import org.apache.pekko.http.javadsl.model.HttpMethods;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.scaladsl.model.headers.CustomHeader;

/**
 * The header {@code Content-Length: 0}. Pekko HTTP omits it in answers to {@code HEAD}, but clients
 * read the size of a value from it. Pekko drops a raw header of this name, and sends a custom one.
 */
final class ZeroContentLength extends CustomHeader {
  private static final ZeroContentLength HEADER = new ZeroContentLength();

  private ZeroContentLength() {}

  /** Adds the header if {@code request} is a {@code HEAD}, and a {@code GET} would get it. */
  static HttpResponse addIfOmitted(HttpRequest request, HttpResponse response) {
    return request.method().equals(HttpMethods.HEAD)
            && response.status().allowsEntity()
            && response.entity().isKnownEmpty()
        ? response.addHeader(HEADER)
        : response;
  }

  @Override
  public String name() {
    return "Content-Length";
  }

  @Override
  public String value() {
    return "0";
  }

  @Override
  public boolean renderInRequests() {
    return false;
  }

  @Override
  public boolean renderInResponses() {
    return true;
  }
}
