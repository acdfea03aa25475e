package dev.memdi.edge.http.route;

/** Thrown to answer the current request with a {@link Problem}. */
public final class Rejection extends RuntimeException {
  private static final long serialVersionUID = 1L;

  @SuppressWarnings("serial") // never leaves the process
  private final Problem problem;

  public Rejection(Problem problem) {
    super(problem.detail(), null, false, false); // no stack trace: this is a response, not a bug
    this.problem = problem;
  }

  public Rejection(ProblemType type, String detail) {
    this(Problem.of(type, detail));
  }

  public static Rejection invalid(String detail) {
    return new Rejection(ProblemType.INVALID, detail);
  }

  public Problem problem() {
    return problem;
  }
}
