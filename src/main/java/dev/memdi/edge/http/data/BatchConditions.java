package dev.memdi.edge.http.data;

import dev.memdi.api.Bytes;
import dev.memdi.api.Condition;
import dev.memdi.api.Revision;
import dev.memdi.edge.http.route.JsonFields;
import dev.memdi.edge.http.route.Rejection;
import java.util.Optional;

/**
 * Reads a condition of a batch from JSON: {@code "exists": true} or {@code false}, {@code
 * "revision": 42} or {@code "42"}, or {@code "holds": "value"} ({@code "holdsBase64"}); exactly one
 * of them.
 */
final class BatchConditions {
  private BatchConditions() {}

  static Condition condition(JsonFields fields) {
    Optional<Bytes> holds = fields.optionalBytes("holds");
    boolean revision = fields.has("revision");
    boolean exists = fields.has("exists");
    if ((holds.isPresent() ? 1 : 0) + (revision ? 1 : 0) + (exists ? 1 : 0) != 1) {
      throw Rejection.invalid(
          fields.where() + ": needs exactly one of 'exists', 'revision' and 'holds'");
    }
    if (holds.isPresent()) {
      return new Condition.Holds(holds.get());
    }
    if (exists) {
      return fields.flag("exists") ? Condition.PRESENT : Condition.ABSENT;
    }
    long index = fields.integerOrDigits("revision");
    if (index < 0) {
      throw fields.wrong("revision", "is negative");
    }
    return new Condition.AtRevision(new Revision(index));
  }
}
