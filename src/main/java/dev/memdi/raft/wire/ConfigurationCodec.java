package dev.memdi.raft.wire;

import dev.memdi.api.NodeId;
import dev.memdi.api.codec.ByteReader;
import dev.memdi.api.codec.ByteWriter;
import dev.memdi.raft.core.log.Configuration;
import dev.memdi.raft.core.log.Log;
import dev.memdi.raft.core.log.Member;
import java.util.List;
import java.util.TreeSet;

/** Encodes the members of a shard, and the base of a compacted log. */
final class ConfigurationCodec {
  private ConfigurationCodec() {}

  static void write(Configuration configuration, ByteWriter out) {
    out.putVarint(configuration.members().size());
    for (Member member : configuration.members()) {
      PeerCodec.write(member.peer(), out);
      out.putBoolean(member.voter());
    }
    out.putList(configuration.barred(), out::putNodeId);
  }

  static Configuration read(ByteReader in) {
    List<Member> members =
        in.takeList("members", () -> new Member(PeerCodec.read(in), in.takeBoolean()));
    List<NodeId> barred = in.takeList("barred nodes", in::takeNodeId);
    return new Configuration(members, new TreeSet<>(barred));
  }

  static void writeBase(Log.Base base, ByteWriter out) {
    out.putVarint(base.index());
    out.putVarint(base.term());
    out.putSigned(base.stamp());
    write(base.configuration(), out);
  }

  static Log.Base readBase(ByteReader in) {
    return new Log.Base(
        EntryCodec.takeIndex(in), EntryCodec.takeTerm(in), in.takeSigned(), read(in));
  }
}
