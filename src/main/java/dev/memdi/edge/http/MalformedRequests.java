package dev.memdi.edge.http;

import dev.memdi.edge.http.route.Problem;
import dev.memdi.edge.http.route.ProblemType;
import org.apache.pekko.event.LoggingAdapter;
import org.apache.pekko.http.ParsingErrorHandler;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.scaladsl.model.ErrorInfo;
import org.apache.pekko.http.scaladsl.model.StatusCode;
import org.apache.pekko.http.scaladsl.settings.ServerSettings;

/**
 * Answers requests that Pekko's HTTP parser rejects, in the same format as any other {@link
 * Problem}. Pekko loads this class by its name, as a Scala object.
 */
public final class MalformedRequests extends ParsingErrorHandler {
  /** The instance of a Scala object, by the name that Pekko looks for. */
  @SuppressWarnings("MemberName")
  public static final MalformedRequests MODULE$ = new MalformedRequests();

  private static final int TARGET_TOO_LONG = 414;
  private static final int HEADERS_TOO_LARGE = 431;
  private static final int BODY_TOO_LARGE = 413;

  private MalformedRequests() {}

  @Override
  public HttpResponse handle(
      StatusCode status, ErrorInfo error, LoggingAdapter log, ServerSettings settings) {
    int code = status.intValue();
    ProblemType type =
        switch (code) {
          case BODY_TOO_LARGE, TARGET_TOO_LONG, HEADERS_TOO_LARGE -> ProblemType.TOO_LARGE;
          default -> ProblemType.INVALID;
        };
    return Problem.of(type, error.summary()).withStatus(code).response();
  }
}
