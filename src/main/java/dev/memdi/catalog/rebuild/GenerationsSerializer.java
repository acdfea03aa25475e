package dev.memdi.catalog.rebuild;

import dev.memdi.api.codec.ByteReader;
import dev.memdi.api.codec.ByteWriter;
import dev.memdi.catalog.entry.CreatedKeyspace;
import dev.memdi.cluster.transport.ActorMessageSerializer;
import dev.memdi.cluster.transport.RefCodec;
import java.io.NotSerializableException;
import java.util.List;
import org.apache.pekko.actor.ExtendedActorSystem;

/** Serializes {@link GenerationMessage} messages. Registered in {@code reference.conf}. */
public final class GenerationsSerializer extends ActorMessageSerializer<GenerationMessage> {
  /** Every node knows this number: it must never change. */
  public static final int IDENTIFIER = 4112;

  private static final String ASK = "a1";
  private static final String PREPARE = "p1";
  private static final String BOOTSTRAP = "f1";
  private static final String READ_CACHE = "r1";
  private static final String STATE = "t1";
  private static final String CACHE = "c1";

  private final RefCodec refs;

  public GenerationsSerializer(ExtendedActorSystem system) {
    super(IDENTIFIER, GenerationMessage.class, "message about the catalog");
    this.refs = new RefCodec(system);
  }

  @Override
  protected String nameOf(GenerationMessage message) {
    return switch (message) {
      case GenerationMessage.Ask _ -> ASK;
      case GenerationMessage.Prepare _ -> PREPARE;
      case GenerationMessage.Bootstrap _ -> BOOTSTRAP;
      case GenerationMessage.ReadCache _ -> READ_CACHE;
      case GenerationMessage.State _ -> STATE;
      case GenerationMessage.Cache _ -> CACHE;
    };
  }

  @Override
  protected void write(GenerationMessage message, ByteWriter out) {
    switch (message) {
      case GenerationMessage.Ask ask -> {
        out.putVarint(ask.generation());
        refs.write(ask.replyTo(), out);
      }
      case GenerationMessage.Prepare prepare -> {
        out.putNodeId(prepare.to());
        out.putVarint(prepare.generation());
        refs.write(prepare.replyTo(), out);
      }
      case GenerationMessage.Bootstrap bootstrap -> {
        out.putNodeId(bootstrap.to());
        out.putVarint(bootstrap.generation());
        out.putVarint(bootstrap.initialVoters().size());
        for (CreatedKeyspace.InitialVoter voter : bootstrap.initialVoters()) {
          out.putNodeId(voter.id());
          out.putText(voter.address());
        }
        refs.write(bootstrap.replyTo(), out);
      }
      case GenerationMessage.ReadCache read -> refs.write(read.replyTo(), out);
      case GenerationMessage.State state -> {
        out.putNodeId(state.node());
        out.putVarint(state.accepted());
        out.putVarint(state.promised());
        out.putVarint(state.cachedGeneration());
        out.putVarint(state.revision());
      }
      case GenerationMessage.Cache cached -> out.putBytes(cached.content());
    }
  }

  @Override
  protected GenerationMessage read(String name, ByteReader in) throws NotSerializableException {
    return switch (name) {
      case ASK -> new GenerationMessage.Ask(generation(in), refs.read(in));
      case PREPARE -> new GenerationMessage.Prepare(in.takeNodeId(), generation(in), refs.read(in));
      case BOOTSTRAP ->
          new GenerationMessage.Bootstrap(
              in.takeNodeId(), generation(in), initialVoters(in), refs.read(in));
      case READ_CACHE -> new GenerationMessage.ReadCache(refs.read(in));
      case STATE ->
          new GenerationMessage.State(
              in.takeNodeId(),
              generation(in),
              generation(in),
              generation(in),
              in.takeUpTo(Long.MAX_VALUE, "revision"));
      case CACHE -> new GenerationMessage.Cache(in.takeBytes());
      default -> throw unknown(name);
    };
  }

  private static int generation(ByteReader in) {
    return (int) in.takeUpTo(Integer.MAX_VALUE, "generation");
  }

  private static List<CreatedKeyspace.InitialVoter> initialVoters(ByteReader in) {
    return in.takeList(
        "initial voters", () -> new CreatedKeyspace.InitialVoter(in.takeNodeId(), in.takeText()));
  }
}
