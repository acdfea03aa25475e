package dev.memdi.raft.wire;

import dev.memdi.api.Burst;
import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.codec.ByteReader;
import dev.memdi.api.codec.ByteWriter;
import dev.memdi.api.codec.ChangeDetail;
import dev.memdi.api.codec.ControlCodec;
import dev.memdi.api.codec.FrameReader;
import dev.memdi.api.codec.FrameWriter;
import dev.memdi.api.codec.NumberedRead;
import dev.memdi.api.codec.OperationCodec;
import dev.memdi.cluster.transport.RefCodec;
import dev.memdi.raft.Replicator.Read;
import dev.memdi.raft.Replicator.ReadLocal;
import dev.memdi.raft.Replicator.Write;
import dev.memdi.raft.ShardReplica.AwaitKeys;
import dev.memdi.raft.ShardReplica.ReadChanges;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Encodes the requests of edges to replicas, with the actors that receive the answers. */
record RequestCodec(RefCodec refs) {

  void writeWrite(Write write, FrameWriter out) {
    ByteWriter head = out.head();
    head.putVarint(write.number());
    EntryCodec.writeBurst(write.burst(), out);
    putSequences(write.ackLeader(), head);
    refs.write(write.replyTo(), head);
    refs.write(write.rejectTo(), head);
  }

  Write readWrite(FrameReader in) {
    ByteReader head = in.head();
    long number = head.takeVarint();
    Burst burst = EntryCodec.readBurst(in);
    return new Write(number, burst, takeSequences(head), refs.read(head), refs.read(head));
  }

  void writeRead(Read read, ByteWriter out) {
    out.putVarint(read.number());
    putReads(read.reads(), out);
    refs.write(read.replyTo(), out);
    refs.write(read.rejectTo(), out);
  }

  Read readRead(ByteReader in) {
    long number = in.takeVarint();
    return new Read(number, takeReads(in), refs.read(in), refs.read(in));
  }

  void writeReadLocal(ReadLocal read, ByteWriter out) {
    putReads(read.reads(), out);
    refs.write(read.replyTo(), out);
  }

  ReadLocal readReadLocal(ByteReader in) {
    return new ReadLocal(takeReads(in), refs.read(in));
  }

  void writeReadChanges(ReadChanges read, ByteWriter out) {
    out.putBytes(read.prefix());
    out.putVarint(read.from());
    refs.write(read.replyTo(), out);
  }

  ReadChanges readReadChanges(ByteReader in, ChangeDetail detail) {
    Bytes prefix = in.takeBytes();
    return new ReadChanges(
        prefix, in.takeUpTo(Long.MAX_VALUE, "a revision"), detail, refs.read(in));
  }

  void writeAwaitKeys(AwaitKeys await, ByteWriter out) {
    out.putMap(await.keys(), out::putKey, out::putVarint);
    refs.write(await.replyTo(), out);
  }

  AwaitKeys readAwaitKeys(ByteReader in) {
    Map<Key, Long> keys = new LinkedHashMap<>();
    for (int left = in.takeCount("keys"); left > 0; left--) {
      keys.put(in.takeKey(), in.takeUpTo(Long.MAX_VALUE, "a revision"));
    }
    return new AwaitKeys(keys, refs.read(in));
  }

  private static void putSequences(List<Long> sequences, ByteWriter out) {
    out.putVarint(sequences.size());
    long previous = 0;
    for (long sequence : sequences) {
      out.putSigned(sequence - previous);
      previous = sequence;
    }
  }

  private static List<Long> takeSequences(ByteReader in) {
    int count = in.takeCount("sequences");
    List<Long> sequences = new ArrayList<>(count);
    long sequence = 0;
    for (int i = 0; i < count; i++) {
      sequence += in.takeSigned();
      sequences.add(sequence);
    }
    return sequences;
  }

  private static void putReads(List<NumberedRead> reads, ByteWriter out) {
    out.putVarint(reads.size());
    long previous = 0;
    for (NumberedRead read : reads) {
      out.putSigned(read.sequence() - previous);
      OperationCodec.writeRead(read.read(), out);
      previous = read.sequence();
    }
  }

  private static List<NumberedRead> takeReads(ByteReader in) {
    int count = in.takeCount("reads");
    List<NumberedRead> reads = new ArrayList<>(count);
    long sequence = 0;
    for (int i = 0; i < count; i++) {
      sequence += in.takeSigned();
      Operation.Read read = OperationCodec.readRead(in);
      reads.add(new NumberedRead(sequence, read, ControlCodec.decode(read)));
    }
    return reads;
  }
}
