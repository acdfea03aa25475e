package dev.memdi.recovery.archive.store;

import dev.memdi.api.jdk.IoSupplier;
import dev.memdi.recovery.archive.store.ArchiveStore.DeniedException;
import dev.memdi.recovery.archive.store.ArchiveStore.ExistsException;
import dev.memdi.recovery.archive.store.ArchiveStore.MissingException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.ConnectException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import javax.net.ssl.SSLHandshakeException;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.sync.RequestBody;

/** Runs calls of the SDK within a time limit, retries them, and explains their failures. */
final class S3Requests {
  private final String server;
  private final Duration patience;
  private volatile boolean wasReached;

  /**
   * @param server for messages
   * @param patience how long a call may go without progress
   */
  S3Requests(String server, Duration patience) {
    this.server = server;
    this.patience = patience;
  }

  /**
   * Retries with exponential backoff until the patience ends. A server that was never reached gets
   * no retry, since its address is more likely wrong than down.
   *
   * @param onRetry gets each failure that is followed by another attempt
   */
  <T> T retrying(Consumer<IOException> onRetry, IoSupplier<T> attempt) throws IOException {
    long begun = System.nanoTime();
    for (long pause = 250; ; pause = Math.min(2 * pause, 5_000)) {
      try {
        return attempt.get();
      } catch (DeniedException | ExistsException | MissingException | InterruptedIOException e) {
        throw e;
      } catch (IOException e) {
        if (!wasReached || System.nanoTime() - begun > patience.toNanos()) {
          throw e;
        }
        onRetry.accept(e);
      }
      try {
        Thread.sleep(pause);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new InterruptedIOException("interrupted");
      }
    }
  }

  /** Starts the clock of one call. */
  Call to(String verb, String location) {
    return new Call(verb, location);
  }

  /** One call, with the SDK's own three attempts. */
  final class Call {
    private final String verb;
    private final String location;
    private volatile long deadline = System.nanoTime() + patience.toNanos();

    private Call(String verb, String location) {
      this.verb = verb;
      this.location = location;
    }

    /** For a call during which the server works, and keeps the connection alive. */
    Call slow() {
      deadline = System.nanoTime() + 30 * patience.toNanos();
      return this;
    }

    /** A body whose transfer counts as progress, so that a slow line is no timeout. */
    RequestBody body(byte[] content) {
      return RequestBody.fromContentProvider(
          () ->
              new ByteArrayInputStream(content) {
                @Override
                public synchronized int read(byte[] into, int at, int length) {
                  deadline = System.nanoTime() + patience.toNanos();
                  return super.read(into, at, length);
                }
              },
          content.length,
          "application/octet-stream");
    }

    /**
     * A socket has no timeout for writes, so a server that stops reading would block forever. The
     * interrupt of a virtual thread closes its socket.
     */
    <T> T run(Supplier<T> request) throws IOException {
      FutureTask<T> task = new FutureTask<>(request::get);
      Thread.startVirtualThread(task);
      try {
        while (true) {
          try {
            T answer = task.get(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
            wasReached = true;
            return answer;
          } catch (TimeoutException e) {
            if (deadline - System.nanoTime() <= 0) {
              throw new IOException(
                  start() + server + " does not answer in time: check it and the network", e);
            }
          }
        }
      } catch (ExecutionException e) {
        throw failure(Objects.requireNonNull(e.getCause()));
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new InterruptedIOException(start() + "interrupted");
      } finally {
        task.cancel(true);
      }
    }

    private String start() {
      return "can't %s %s: ".formatted(verb, location);
    }

    IOException failure(Throwable thrown) {
      Throwable cause = thrown;
      for (Throwable it = thrown; it != null; it = it.getCause()) {
        cause = it;
        if (it instanceof AwsServiceException refusal) {
          wasReached = true;
          return refused(refusal);
        } else if (it instanceof SSLHandshakeException) {
          return new IOException(
              start()
                  + "no secure connection to %s: %s. For a private CA, set AWS_CA_BUNDLE"
                      .formatted(server, it.getMessage()),
              thrown);
        } else if (it instanceof Error error) {
          throw error;
        }
      }
      if (!(cause instanceof ConnectException || cause instanceof UnknownHostException)) {
        wasReached = true;
      }
      String why = cause instanceof UnknownHostException ? "unknown host" : cause.getMessage();
      return new IOException(
          start()
              + (cause instanceof IOException
                  ? "no answer from %s (%s): check the server, the network and AWS_ENDPOINT_URL"
                      .formatted(server, why)
                  : why),
          thrown);
    }

    private IOException refused(AwsServiceException refusal) {
      int status = refusal.statusCode();
      AwsErrorDetails details = refusal.awsErrorDetails();
      String code = details == null ? "" : Objects.toString(details.errorCode(), "");
      String text = details == null ? "" : Objects.toString(details.errorMessage(), "");
      String answer = "(%s: %s %s %s".formatted(server, status, code, text).strip() + ")";
      if (code.equals("NoSuchKey")) {
        return new MissingException(location);
      } else if (status == 412) {
        return new ExistsException(location);
      } else if (status == 507 || code.matches("(?i).*(quota|full|capacity|CapExceeded).*")) {
        return new IOException(start() + "the store is full: free up space " + answer, refusal);
      }
      String advice =
          switch (code) {
            case "NoSuchBucket", "InvalidBucketName" ->
                "there is no such bucket: create it, or correct its name";
            case "InvalidAccessKeyId" -> "the access key is unknown: check AWS_ACCESS_KEY_ID";
            case "SignatureDoesNotMatch" -> "the secret is wrong: check AWS_SECRET_ACCESS_KEY";
            case "ExpiredToken", "InvalidToken" -> "the session is over: renew AWS_SESSION_TOKEN";
            case "RequestTimeTooSkewed" -> "this machine's clock is wrong: set it";
            case "PermanentRedirect",
                "AuthorizationHeaderMalformed",
                "IllegalLocationConstraintException" ->
                "the bucket is in another region: check AWS_REGION";
            case "InvalidObjectState" -> "it is in cold storage: retrieve it first";
            default ->
                status == 401 || status == 403
                    ? "access is denied: check the credentials and their permissions"
                    : "";
          };
      return advice.isEmpty()
          ? new IOException(start() + "the request has failed " + answer, refusal)
          : new DeniedException(start() + advice + " " + answer, refusal);
    }
  }

  /** Whether the server has answered with that HTTP status. */
  static boolean hasStatus(IOException failure, int status) {
    return failure.getCause() instanceof AwsServiceException it && it.statusCode() == status;
  }

  /** Whether the credentials are right, and only lack a permission. */
  static boolean lacksPermission(IOException failure) {
    return failure.getCause() instanceof AwsServiceException it
        && it.awsErrorDetails() != null
        && "AccessDenied".equals(it.awsErrorDetails().errorCode());
  }
}
