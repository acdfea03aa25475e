package dev.memdi.edge.resp.protocol;

/** The input is not a valid request, so nothing after it can be parsed. */
final class ProtocolException extends Exception {
  private static final long serialVersionUID = 1L;

  ProtocolException(String message) {
    super(message);
  }
}
