package dev.memdi.api.codec;

import dev.memdi.api.Bytes;
import dev.memdi.api.CollectionType;
import dev.memdi.api.Element;
import dev.memdi.api.ElementEdit;
import dev.memdi.api.ElementQuery;
import dev.memdi.api.Operation;
import dev.memdi.api.Step;
import java.time.Duration;
import java.util.List;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;

/** Any reads and changes of hashes and sets. */
final class CollectionArbitraries {
  private static final Arbitrary<Boolean> FLAG = Arbitraries.of(true, false);

  private CollectionArbitraries() {}

  static Arbitrary<List<Element>> elements() {
    return Combinators.combine(ApiArbitraries.bytes(), ApiArbitraries.bytes())
        .as(Element::new)
        .list()
        .ofMaxSize(3);
  }

  static Arbitrary<Operation.Elements> reads() {
    return Combinators.combine(
            ApiArbitraries.keys(), Arbitraries.of(CollectionType.values()), queries())
        .as(Operation.Elements::new);
  }

  static Arbitrary<Step> steps() {
    Arbitrary<Step> plain =
        Arbitraries.oneOf(
            reads().map(Step.Inspect::new),
            Combinators.combine(
                    ApiArbitraries.keys(), Arbitraries.of(CollectionType.values()), edits())
                .as(Step.Alter::new));
    Arbitrary<Step> untimed = Arbitraries.oneOf(plain, plain.map(Step.OnStrings::new));
    return Arbitraries.oneOf(
        untimed, Combinators.combine(Arbitraries.longs(), untimed).as(Step.AsOf::new));
  }

  private static Arbitrary<ElementQuery> queries() {
    return Arbitraries.oneOf(
        Arbitraries.of(new ElementQuery.Size(), new ElementQuery.Memory()),
        ApiArbitraries.bytes().list().ofMaxSize(3).map(ElementQuery.Named::new),
        FLAG.map(ElementQuery.All::new),
        Combinators.combine(
                ApiArbitraries.bytes().optional(), Arbitraries.integers().greaterOrEqual(1))
            .as(ElementQuery.Page::new),
        samples());
  }

  private static Arbitrary<ElementQuery.Sample> samples() {
    return Combinators.combine(Arbitraries.longs(), Arbitraries.integers().greaterOrEqual(0), FLAG)
        .as(ElementQuery.Sample::new);
  }

  private static Arbitrary<ElementEdit> edits() {
    return Arbitraries.oneOf(
        Combinators.combine(elements(), FLAG).as(ElementEdit.Put::new),
        ApiArbitraries.bytes().list().ofMaxSize(3).map(ElementEdit.Remove::new),
        samples().map(ElementEdit.Take::new),
        Combinators.combine(ApiArbitraries.bytes(), Arbitraries.longs())
            .as(ElementEdit.Increase::new),
        Combinators.combine(
                ApiArbitraries.bytes(), Arbitraries.bigDecimals().filter(Step.AddDecimal::isWithin))
            .as(ElementEdit.IncreaseDecimal::new),
        Arbitraries.longs()
            .between(1, 1L << 40)
            .map(Duration::ofMillis)
            .optional()
            .map(ElementEdit.Retime::new),
        Arbitraries.integers()
            .between(-1, ElementEdit.Restore.PARTS - 1)
            .map(part ->
                new ElementEdit.Restore(
                    Math.max(part, 0), part < 0, List.of(Element.named(Bytes.utf8("n"))))));
  }
}
