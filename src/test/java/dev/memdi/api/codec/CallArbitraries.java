package dev.memdi.api.codec;

import dev.memdi.api.Bytes;
import dev.memdi.api.CommandCall;
import dev.memdi.api.Database;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.Revision;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;

/** Any calls of commands, and any replies. */
final class CallArbitraries {
  private CallArbitraries() {}

  static Arbitrary<CommandCall> calls() {
    return ApiArbitraries.bytes()
        .list()
        .ofMinSize(2)
        .ofMaxSize(5)
        .flatMap(arguments ->
            Combinators.combine(
                    Arbitraries.integers()
                        .between(1, arguments.size() - 1)
                        .set()
                        .ofMinSize(1)
                        .ofMaxSize(arguments.size() - 1),
                    Arbitraries.integers().between(0, Database.COUNT - 1),
                    Arbitraries.longs(),
                    Arbitraries.longs())
                .as((keys, database, millis, seed) ->
                    new CommandCall(
                        arguments, keys.stream().sorted().toList(), database, millis, seed, 5)));
  }

  static Arbitrary<ReplyValue> replies() {
    Arbitrary<ReplyValue> plain =
        Arbitraries.oneOf(
            Arbitraries.of(ReplyValue.OK, ReplyValue.NULL, ReplyValue.NULL_ARRAY),
            Arbitraries.of(
                new ReplyValue.Failure("ERR no"),
                new ReplyValue.Bool(true),
                new ReplyValue.Bool(false)),
            ApiArbitraries.bytes().map(ReplyValue.BigNumber::new),
            ApiArbitraries.bytes().map(text -> new ReplyValue.Verbatim(Bytes.utf8("txt"), text)),
            Arbitraries.longs().map(ReplyValue::integer),
            ApiArbitraries.bytes().map(ReplyValue::bulk),
            ApiArbitraries.bytes().map(ReplyValue.Real::new));
    Arbitrary<Long> positive = Arbitraries.longs().greaterOrEqual(0);
    return Arbitraries.oneOf(
        plain,
        aggregates(Arbitraries.oneOf(plain, aggregates(plain))),
        Combinators.combine(
                plain,
                positive,
                ApiArbitraries.bytes().list().ofMaxSize(3),
                positive.map(Revision::new))
            .as(ReplyValue.Blocked::new));
  }

  private static Arbitrary<ReplyValue> aggregates(Arbitrary<ReplyValue> items) {
    return Combinators.combine(Arbitraries.of(ReplyValue.Shape.values()), items.list().ofMaxSize(4))
        .as((shape, all) ->
            new ReplyValue.Aggregate(
                shape, shape.hasPairs() ? all.subList(all.size() % 2, all.size()) : all));
  }
}
