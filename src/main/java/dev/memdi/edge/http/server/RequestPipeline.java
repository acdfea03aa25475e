package dev.memdi.edge.http.server;

import dev.memdi.edge.http.route.ConnectionInput;
import dev.memdi.edge.http.route.ShutdownReplies;
import dev.memdi.edge.http.route.ShutdownSignal;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.pekko.Done;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpProtocols;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.scaladsl.model.headers.Connection;
import org.apache.pekko.stream.Attributes;
import org.apache.pekko.stream.FlowShape;
import org.apache.pekko.stream.Inlet;
import org.apache.pekko.stream.Outlet;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.stream.stage.AbstractInHandler;
import org.apache.pekko.stream.stage.AbstractOutHandler;
import org.apache.pekko.stream.stage.AsyncCallback;
import org.apache.pekko.stream.stage.GraphStage;
import org.apache.pekko.stream.stage.GraphStageLogic;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * Executes the requests of one connection and returns the responses in order. Every accepted
 * request is executed and answered. The last response of a connection has {@code Connection:
 * close}, and no request is accepted after it. So a client that reads all responses knows which of
 * its requests were executed.
 */
public final class RequestPipeline extends GraphStage<FlowShape<HttpRequest, HttpResponse>> {
  private static final HttpHeader CLOSE = HttpHeader.parse("Connection", "close");

  /** After a response above this size, the next request may have to wait for the socket. */
  private static final int SMALL_RESPONSE = 4 << 10;

  private final Inlet<HttpRequest> in = Inlet.create("RequestPipeline.in");
  private final Outlet<HttpResponse> out = Outlet.create("RequestPipeline.out");
  private final FlowShape<HttpRequest, HttpResponse> shape = FlowShape.of(in, out);
  private final Function<HttpRequest, CompletionStage<HttpResponse>> answers;
  private final BooleanSupplier closing;
  private final int max;
  private @Nullable ConnectionInput input;
  private Consumer<Runnable> afterOutput = Runnable::run;
  private ShutdownSignal clientGone = new ShutdownSignal();
  private BooleanSupplier isConnected = () -> true;
  private @Nullable Logic logic;
  private volatile @Nullable CompletableFuture<HttpResponse> nextAnswer;

  /**
   * Creates the pipeline of one connection.
   *
   * @param closing whether connections are to end: a response is then the last one, unless more
   *     requests have been accepted
   * @param max how many requests may be open at a time
   */
  RequestPipeline(
      Function<HttpRequest, CompletionStage<HttpResponse>> answers,
      BooleanSupplier closing,
      int max) {
    this.answers = answers;
    this.closing = closing;
    this.max = max;
  }

  @Override
  public FlowShape<HttpRequest, HttpResponse> shape() {
    return shape;
  }

  @Override
  public GraphStageLogic createLogic(Attributes unused) {
    logic = new Logic();
    return logic;
  }

  /**
   * Call it before the stream runs.
   *
   * @param afterOutput runs a task once the connection may have further output. Only that is paid
   *     for, and no response that waits in the stream.
   */
  void paidBy(ConnectionInput connection, Consumer<Runnable> afterOutput) {
    this.afterOutput = afterOutput;
    input = connection;
  }

  /** Call it before the stream runs. A client that is gone may still be connected, and read. */
  void observe(ShutdownSignal clientGone, BooleanSupplier isConnected) {
    this.clientGone = clientGone;
    this.isConnected = isConnected;
  }

  /** Accepts no more requests; the connection ends after the responses to the accepted ones. */
  void end() {
    Objects.requireNonNull(logic).end.invoke(Done.getInstance());
  }

  /** Answers the open requests at once: their outcome is unknown. */
  void giveUp() {
    Objects.requireNonNull(logic).giveUp.invoke(Done.getInstance());
  }

  /** Whether the client waits for a response that is not ready. Any thread may ask. */
  boolean isWorking() {
    CompletableFuture<HttpResponse> answer = nextAnswer;
    return answer != null && !answer.isDone();
  }

  /** Runs {@code then} when the request that is open has ended, or at once. Any thread may call. */
  void afterWork(Runnable then) {
    CompletableFuture<HttpResponse> answer = nextAnswer;
    if (answer == null) {
      then.run();
    } else {
      var _ = answer.whenComplete((_, _) -> then.run());
    }
  }

  /** The bytes to send after the last response; empty if that one had {@code Connection: close}. */
  ByteString finalBytes() {
    return Objects.requireNonNull(logic).unasked
        ? ShutdownReplies.unasked()
        : ByteString.emptyByteString();
  }

  /** Runs in the connection's stream. */
  private final class Logic extends GraphStageLogic {
    private final AsyncCallback<Done> end = createAsyncCallback(done -> end());
    private final AsyncCallback<Done> settle = createAsyncCallback(done -> settle());
    private final AsyncCallback<Done> giveUp = createAsyncCallback(done -> giveUp());
    private final AsyncCallback<Done> answered = createAsyncCallback(done -> proceed());
    private final AsyncCallback<Done> pushed = createAsyncCallback(done -> awaitOutput());
    private final AsyncCallback<Done> written = createAsyncCallback(done -> written());
    private final Deque<CompletableFuture<HttpResponse>> open = new ArrayDeque<>();
    private int unwritten; // responses that are not small
    private boolean ending;
    private boolean settled; // no more requests can arrive
    private boolean last; // the last response was sent
    private boolean unasked;
    private boolean kept = true; // the client wants to keep the connection open
    private boolean chunks = true; // HTTP/1.1: a response can end without closing the connection

    Logic() {
      super(shape);
      setHandler(
          in,
          new AbstractInHandler() {
            @Override
            public void onPush() {
              HttpRequest request = grab(in);
              if (!last) {
                take(request);
                proceed();
              }
            }

            @Override
            public void onUpstreamFinish() {
              proceed();
            }
          });
      setHandler(
          out,
          new AbstractOutHandler() {
            @Override
            public void onPull() {
              proceed();
            }
          });
    }

    @Override
    public void preStart() {
      pull(in);
    }

    private void take(HttpRequest request) {
      chunks = request.protocol().equals(HttpProtocols.HTTP_1_1);
      Optional<Connection> header = request.getHeader(Connection.class);
      kept = header.map(asks -> chunks ? !asks.hasClose() : asks.hasKeepAlive()).orElse(chunks);
      CompletableFuture<HttpResponse> answer =
          isConnected.getAsBoolean() || !request.method().isSafe()
              ? answers
                  .apply(withInput(request).addAttribute(ShutdownSignal.CLIENT, clientGone))
                  .toCompletableFuture()
              : CompletableFuture.completedFuture(HttpResponse.create()); // nobody would read it
      open.add(answer);
      if (!answer.isDone()) {
        var _ = answer.whenComplete((response, failure) -> answered.invoke(Done.getInstance()));
      }
    }

    private HttpRequest withInput(HttpRequest request) {
      return input == null || request.entity().isStrict()
          ? request
          : request.addAttribute(ConnectionInput.KEY, input);
    }

    private void proceed() {
      if (isAvailable(out) && !open.isEmpty() && open.element().isDone()) {
        answer(open.remove());
      }
      nextAnswer = open.peek();
      if (open.isEmpty() && isClosed(in)) {
        completeStage();
      } else if (open.isEmpty() && settled && !last) {
        last = true;
        unasked = kept;
        complete(out); // after the responses that are in flight
      } else if (!last
          && unwritten == 0
          && open.size() < (isClosing() ? 1 : max)
          && !hasBeenPulled(in)) {
        tryPull(in);
      }
    }

    private void answer(CompletableFuture<HttpResponse> answer) {
      try {
        HttpResponse response = answer.join();
        if (response.entity().isChunked()) {
          kept &= chunks;
          response =
              response.transformEntityDataBytes(
                  Flow.<ByteString>create().takeWhile(_ -> isConnected.getAsBoolean()));
        }
        last = open.isEmpty() && isClosing();
        push(out, last ? response.addHeader(CLOSE) : response);
        if (response.entity().getContentLengthOption().orElse(0) > SMALL_RESPONSE) {
          unwritten++;
          pushed.invoke(Done.getInstance()); // runs when the stream has passed it on, if it can
        }
      } catch (CompletionException e) {
        failStage(e);
      }
    }

    private void awaitOutput() {
      afterOutput.accept(() -> written.invoke(Done.getInstance()));
    }

    private void written() {
      unwritten--;
      proceed();
    }

    private boolean isClosing() {
      return ending || !kept || closing.getAsBoolean();
    }

    /**
     * This callback can overtake a request that was pushed but not yet processed here. That request
     * counts as accepted, so the stage must not complete yet: it would answer with an internal
     * error.
     */
    private void end() {
      ending = true;
      settle.invoke(Done.getInstance()); // runs after the events that are already queued
      proceed();
    }

    private void settle() {
      settled = true;
      proceed();
    }

    private void giveUp() {
      for (int i = open.size(); i > 0; i--) {
        CompletableFuture<HttpResponse> answer = open.remove();
        open.add(
            answer.isDone()
                ? answer
                : CompletableFuture.completedFuture(ShutdownReplies.unknown().response()));
      }
      proceed();
    }
  }
}
