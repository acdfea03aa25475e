package dev.memdi.edge.grpc.call;

import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.routing.Administration.Verdict;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.Status.Code;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Ends a call with a status. This is the one table from memdi's outcomes to gRPC's codes. A call
 * that may have been done ends with UNKNOWN, because clients and proxies retry UNAVAILABLE.
 */
public final class CallFailure extends RuntimeException {
  /** The trailer that is {@code refused} or {@code unknown}. */
  public static final Metadata.Key<String> OUTCOME =
      Metadata.Key.of("memdi-outcome", Metadata.ASCII_STRING_MARSHALLER);

  /** The trailer with the revision of a key whose condition failed; 0 if it does not exist. */
  public static final Metadata.Key<String> REVISION =
      Metadata.Key.of("memdi-revision", Metadata.ASCII_STRING_MARSHALLER);

  private static final long serialVersionUID = 1L;

  /**
   * Messages may quote a request. Clients reset a call whose trailers exceed 8 KiB, and a character
   * takes up to 9 bytes there.
   */
  private static final int MAX_MESSAGE = 700;

  private final Code code;
  private final @Nullable String revision;

  private CallFailure(Code code, String message, @Nullable String revision) {
    super(shortened(message), null, false, false);
    this.code = code;
    this.revision = revision;
  }

  private static String shortened(String text) {
    int half = MAX_MESSAGE / 2;
    return text.length() <= MAX_MESSAGE
        ? text
        : text.substring(0, half) + "..." + text.substring(text.length() - half);
  }

  /** The call was certainly not done. {@code code} is not UNKNOWN. */
  public static CallFailure refused(Code code, String message) {
    return new CallFailure(code, message, null);
  }

  public static CallFailure invalid(String message) {
    return refused(Code.INVALID_ARGUMENT, message);
  }

  /** The call may have been done. */
  public static CallFailure unknown(String message) {
    return new CallFailure(Code.UNKNOWN, message, null);
  }

  public static CallFailure of(Outcome.Unknown unknown) {
    return unknown(unknown.why());
  }

  public static CallFailure of(Refusal refusal) {
    return new CallFailure(
        code(refusal),
        refusal.message(),
        refusal instanceof Refusal.ConditionFailed failed
            ? Long.toString(failed.revision().index())
            : null);
  }

  private static Code code(Refusal refusal) {
    return switch (refusal) {
      case Refusal.Invalid _ ->
          switch (refusal.kind()) {
            case DENIED -> Code.PERMISSION_DENIED;
            case NO_KEYSPACE -> Code.NOT_FOUND;
            case WRONG_TYPE, NEEDS_LEADER, SIBLINGS, NEEDS_CONTEXT, FROZEN, STANDBY ->
                Code.FAILED_PRECONDITION;
            default -> Code.INVALID_ARGUMENT;
          };
      case Refusal.CrossShard _, Refusal.TooLarge _ -> Code.INVALID_ARGUMENT;
      case Refusal.ConditionFailed _, Refusal.NotAnInteger _, Refusal.AckUnavailable _ ->
          Code.FAILED_PRECONDITION;
      case Refusal.Overflow _ -> Code.OUT_OF_RANGE;
      case Refusal.Busy _ -> Code.RESOURCE_EXHAUSTED;
      case Refusal.Unavailable _ -> Code.UNAVAILABLE;
    };
  }

  public static void throwIf(Optional<Refusal> refusal) {
    if (refusal.isPresent()) {
      throw of(refusal.get());
    }
  }

  static Verdict.Accepted throwUnlessAccepted(Verdict verdict) {
    return switch (verdict) {
      case Verdict.Accepted accepted -> accepted;
      case Verdict.NotFound(String message) -> throw refused(Code.NOT_FOUND, message);
      case Verdict.Impossible(String message) -> throw refused(Code.FAILED_PRECONDITION, message);
    };
  }

  public Status status() {
    return code.toStatus().withDescription(getMessage());
  }

  public Metadata trailers() {
    Metadata trailers = new Metadata();
    trailers.put(OUTCOME, code == Code.UNKNOWN ? "unknown" : "refused");
    if (revision != null) {
      trailers.put(REVISION, revision);
    }
    return trailers;
  }
}
