package dev.memdi.leaderless.read;

import dev.memdi.api.Key;
import dev.memdi.api.codec.ByteReader;
import dev.memdi.api.codec.ByteWriter;
import dev.memdi.cluster.transport.ActorMessageSerializer;
import java.io.NotSerializableException;
import java.util.List;

/** Serializes {@link DigestMessage} messages. Registered in {@code reference.conf}. */
public final class DigestSerializer extends ActorMessageSerializer<DigestMessage> {
  /** Every node knows this number: it must never change. */
  public static final int IDENTIFIER = 4116;

  private static final String REQUEST = "c1";
  private static final String RESPONSE = "s1";

  public DigestSerializer() {
    super(IDENTIFIER, DigestMessage.class, "message about digests of keys");
  }

  @Override
  protected String nameOf(DigestMessage message) {
    return switch (message) {
      case DigestMessage.DigestRequest _ -> REQUEST;
      case DigestMessage.DigestResponse _ -> RESPONSE;
    };
  }

  @Override
  protected void write(DigestMessage message, ByteWriter out) {
    out.putText(message.from());
    switch (message) {
      case DigestMessage.DigestRequest request -> {
        out.putVarint(request.number());
        out.putList(request.digests(), digest -> write(digest, out));
      }
      case DigestMessage.DigestResponse answer -> {
        out.putVarint(answer.number());
        out.putList(answer.same(), out::putBoolean);
      }
    }
  }

  private static void write(DigestMessage.Digest digest, ByteWriter out) {
    out.putVarint(digest.partition());
    out.putVarint(digest.epoch());
    out.putVarint(digest.replicaCount());
    out.putList(digest.keys(), out::putKey);
    out.putLong(digest.digest());
  }

  @Override
  protected DigestMessage read(String name, ByteReader in) throws NotSerializableException {
    String from = in.takeText();
    return switch (name) {
      case REQUEST ->
          new DigestMessage.DigestRequest(
              from, in.takeVarint(), in.takeList("digests", () -> readDigest(in)));
      case RESPONSE ->
          new DigestMessage.DigestResponse(
              from, in.takeVarint(), in.takeList("answers", in::takeBoolean));
      default -> throw unknown(name);
    };
  }

  private static DigestMessage.Digest readDigest(ByteReader in) {
    int partition = (int) in.takeUpTo(Integer.MAX_VALUE, "partition");
    long epoch = in.takeVarint();
    int replicaCount = (int) in.takeUpTo(Integer.MAX_VALUE, "copies");
    List<Key> keys = in.takeList("keys", in::takeKey);
    return new DigestMessage.Digest(partition, epoch, replicaCount, keys, in.takeLong());
  }
}
