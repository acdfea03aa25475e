package dev.memdi.pekko;

import java.util.List;
import org.apache.pekko.NotUsed;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.persistence.query.DurableStateChange;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.typed.EventEnvelope;
import org.apache.pekko.persistence.query.typed.javadsl.CurrentEventsBySliceQuery;
import org.apache.pekko.persistence.query.typed.javadsl.DurableStateStoreBySliceQuery;
import org.apache.pekko.persistence.query.typed.javadsl.EventsBySliceQuery;
import org.apache.pekko.stream.javadsl.Source;
import scala.collection.immutable.Range;
import scala.collection.immutable.Seq;

/** Refuses the queries by slice. Without these types, Pekko's cast of a plugin would fail. */
final class NoSlices {
  private NoSlices() {}

  private static UnsupportedOperationException refusal() {
    return new UnsupportedOperationException(
        "memdi has no queries by slice. Tag the events, and use eventsByTag; several tags split the"
            + " work");
  }

  interface OfEvents extends EventsBySliceQuery, CurrentEventsBySliceQuery {
    @Override
    default <E> Source<EventEnvelope<E>, NotUsed> eventsBySlices(
        String type, int min, int max, Offset offset) {
      throw refusal();
    }

    @Override
    default <E> Source<EventEnvelope<E>, NotUsed> currentEventsBySlices(
        String type, int min, int max, Offset offset) {
      throw refusal();
    }

    @Override
    default int sliceForPersistenceId(String id) {
      throw refusal();
    }

    @Override
    default List<Pair<Integer, Integer>> sliceRanges(int count) {
      throw refusal();
    }
  }

  interface OfScalaEvents
      extends org.apache.pekko.persistence.query.typed.scaladsl.EventsBySliceQuery,
          org.apache.pekko.persistence.query.typed.scaladsl.CurrentEventsBySliceQuery {
    @Override
    default <E> org.apache.pekko.stream.scaladsl.Source<EventEnvelope<E>, NotUsed> eventsBySlices(
        String type, int min, int max, Offset offset) {
      throw refusal();
    }

    @Override
    default <E>
        org.apache.pekko.stream.scaladsl.Source<EventEnvelope<E>, NotUsed> currentEventsBySlices(
            String type, int min, int max, Offset offset) {
      throw refusal();
    }

    @Override
    default int sliceForPersistenceId(String id) {
      throw refusal();
    }

    @Override
    default Seq<Range> sliceRanges(int count) {
      throw refusal();
    }
  }

  interface OfStates extends DurableStateStoreBySliceQuery<Object> {
    @Override
    default Source<DurableStateChange<Object>, NotUsed> changesBySlices(
        String type, int min, int max, Offset offset) {
      throw refusal();
    }

    @Override
    default Source<DurableStateChange<Object>, NotUsed> currentChangesBySlices(
        String type, int min, int max, Offset offset) {
      throw refusal();
    }

    @Override
    default int sliceForPersistenceId(String id) {
      throw refusal();
    }

    @Override
    default List<Pair<Integer, Integer>> sliceRanges(int count) {
      throw refusal();
    }
  }

  interface OfScalaStates
      extends org.apache.pekko.persistence.query.typed.scaladsl.DurableStateStoreBySliceQuery<
          Object> {
    @Override
    default org.apache.pekko.stream.scaladsl.Source<DurableStateChange<Object>, NotUsed>
        changesBySlices(String type, int min, int max, Offset offset) {
      throw refusal();
    }

    @Override
    default org.apache.pekko.stream.scaladsl.Source<DurableStateChange<Object>, NotUsed>
        currentChangesBySlices(String type, int min, int max, Offset offset) {
      throw refusal();
    }

    @Override
    default int sliceForPersistenceId(String id) {
      throw refusal();
    }

    @Override
    default Seq<Range> sliceRanges(int count) {
      throw refusal();
    }
  }
}
