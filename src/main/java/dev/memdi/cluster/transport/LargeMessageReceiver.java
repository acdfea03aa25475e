package dev.memdi.cluster.transport;

import com.typesafe.config.Config;
import dev.memdi.api.codec.FrameSerializer;
import dev.memdi.api.codec.MessageCopies;
import dev.memdi.cluster.actor.TimedActor;
import dev.memdi.memory.MemoryAccount;
import dev.memdi.memory.Reservation;
import dev.memdi.memory.Use;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.apache.pekko.serialization.Serialization;
import org.apache.pekko.serialization.SerializationExtension;
import org.apache.pekko.serialization.Serializer;
import org.apache.pekko.serialization.Serializers;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Receives messages that are too large for an ordinary frame, and passes them to their actors. The
 * transport has a separate stream for large messages, and selects it by the path of the receiver.
 * That is this actor, at {@link #PATH} on every node. It also runs both ends of {@link Transfers}.
 */
public final class LargeMessageReceiver extends TimedActor<LargeMessageReceiver.Command> {
  /** The actor's name. Its parent is the system actor {@code memdi}. */
  public static final String NAME = "bulk";

  public static final String PATH = "/system/memdi/" + NAME;

  private static final String DESTINATIONS = "pekko.remote.artery.large-message-destinations";

  private static final Duration TICK = Duration.ofMillis(250);
  private static final Logger LOG = LoggerFactory.getLogger(LargeMessageReceiver.class);

  /** Messages to this actor. */
  public sealed interface Command permits LargeMessage, Fragment, FragmentSender.Send, Tick, Run {}

  /** A message for an actor of the receiving node. */
  public record LargeMessage<T>(ActorRef<T> to, T message) implements Command {
    /** The receiver is on another node if this one is its {@linkplain Relays relay}. */
    void deliver(ActorRefResolver resolver) {
      Address node = to.path().address();
      if (node.hasGlobalScope()) {
        at(node, resolver).tell(this);
      } else {
        to.tell(message);
      }
    }
  }

  private record Tick() implements Command {}

  private record Run(Runnable task) implements Command {}

  private final ActorSystem<?> system;
  private final ActorRef<Command> self;
  private final ActorRefResolver resolver;
  private final Serialization serialization;
  private final Transfers transfers;
  private final FragmentSender sender;
  private final FragmentReceiver receiver;
  private final Reservation paid;
  private final String writeManifest;

  private LargeMessageReceiver(
      ActorContext<Command> context, TimerScheduler<Command> timers, String writeManifest) {
    super(context, timers);
    this.writeManifest = writeManifest;
    this.system = context.getSystem();
    this.self = context.getSelf();
    this.resolver = ActorRefResolver.get(system);
    this.serialization = SerializationExtension.get(Adapter.toClassic(system));
    this.transfers = Transfers.of(system);
    Host host = new Host();
    this.sender =
        new FragmentSender(
            host, self, MessageSender.largestOrdinary(system), system.startTime() << 20);
    this.receiver = new FragmentReceiver(host, Runtime.getRuntime().maxMemory());
    this.paid = MemoryAccount.of(system).reserve(Use.REPLICATION);
    transfers.runBy(self);
  }

  /** {@code writeManifest} marks new writes, which wait while earlier ones fill the memory. */
  public static Behavior<Command> create(String writeManifest) {
    return setup((context, timers) -> {
      if (!isConfigured(context.getSystem().settings().config())) {
        LOG.warn(
            "{} lacks {}, so large values do not reach other nodes: include"
                + " memdi-pekko.conf in the configuration",
            DESTINATIONS,
            PATH);
      }
      return new LargeMessageReceiver(context, timers, writeManifest);
    });
  }

  @Override
  protected Behavior<Command> on(Command command) {
    switch (command) {
      case LargeMessage<?> large -> large.deliver(resolver);
      case FragmentSender.Send send -> sender.add(send);
      case Fragment.Data data -> receiver.received(data);
      case Fragment.Probe probe -> receiver.received(probe);
      case Fragment.Receipt receipt -> sender.received(receipt);
      case Run(Runnable task) -> task.run();
      case Tick _ -> {
        sender.tick();
        receiver.tick();
      }
    }
    paid.set(2 * receiver.heldBytes()); // decoding will copy them
    if (!(sender.isIdle() && receiver.isIdle())) {
      scheduleOnce(new Tick(), TICK);
    }
    return this;
  }

  private final class Host implements FragmentHost {
    @Override
    public void send(ActorRef<?> onNode, Fragment fragment) {
      ActorRef<Command> there = at(onNode.path().address(), resolver);
      if (!Relays.of(system).send(there, fragment, 0, true)) {
        there.tell(fragment);
      }
    }

    @Override
    public void encode(Object message, Consumer<Optional<Encoded>> then) {
      transfers.onWorker(() -> {
        Optional<Encoded> encoded = encoded(message);
        self.tell(new Run(() -> then.accept(encoded)));
      });
    }

    private Optional<Encoded> encoded(Object message) {
      try {
        Serializer serializer = serialization.findSerializerFor(message);
        return Optional.of(
            new Encoded(
                serializer.identifier(),
                Serializers.manifestFor(serializer, message),
                switch (serializer) {
                  case FrameSerializer framed -> framed.frame(message).pieces();
                  case ActorMessageSerializer<?> own -> own.toPieces(message);
                  default -> List.of(ByteBuffer.wrap(serializer.toBinary(message)));
                }));
      } catch (Exception e) { // Pekko throws checked ones too, without declaring them
        LOG.warn("a large message can't be written and is dropped", e);
        return Optional.empty();
      }
    }

    @Override
    public void deliver(Fragment.Header header, byte[] message, Runnable then) {
      transfers.onWorker(() -> {
        try {
          ByteBuffer bytes = ByteBuffer.wrap(message).order(ByteOrder.LITTLE_ENDIAN);
          header
              .to()
              .unsafeUpcast()
              .tell(
                  serialization.deserializeByteBuffer(
                      bytes, header.serializer(), header.manifest()));
        } catch (Exception e) { // also undeclared ones, or the sender would wait for ever
          LOG.warn("a message for {} can't be read and is dropped", header.to().path(), e);
        }
        self.tell(new Run(then));
      });
    }

    @Override
    public boolean hasHeapFor(Fragment.Header header) {
      long length = header.length();
      boolean yields =
          header.manifest().equals(writeManifest)
              && paid.child().used() > length / 2
              && !paid.child().fits(MessageCopies.AT_ONCE * length);
      return !yields && transfers.hasHeapFor(length);
    }

    @Override
    public void count(ActorRef<?> to, long more) {
      transfers.count(to, more);
    }
  }

  /** The actor on the node at that address. */
  public static ActorRef<Command> at(Address address, ActorRefResolver resolver) {
    return resolver.resolveActorRef(address + PATH);
  }

  private static boolean isConfigured(Config config) {
    boolean remote =
        List.of("remote", "cluster").contains(config.getString("pekko.actor.provider"));
    return !remote || config.getStringList(DESTINATIONS).contains(PATH);
  }
}
