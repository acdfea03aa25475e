package dev.memdi.access;

/**
 * Where a request comes from.
 *
 * @param protocol {@code http} or {@code resp}
 * @param address the client's IP address, without the port
 * @param isScript whether it is a command within a script of that client
 */
public record Origin(String protocol, String address, boolean isScript) {
  public Origin(String protocol, String address) {
    this(protocol, address, false);
  }

  Origin ofScript() {
    return new Origin(protocol, address, true);
  }
}
