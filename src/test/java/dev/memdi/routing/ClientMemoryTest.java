package dev.memdi.routing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.memory.Accounts;
import dev.memdi.memory.MemoryAccount;
import dev.memdi.memory.MemoryRules;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Test;

class ClientMemoryTest {
  private final List<Runnable> timers = new ArrayList<>();
  private final ClientMemory memory = Accounts.replies(1000, timers::add);
  private final List<String> events = new ArrayList<>();

  private ClientMemory.Account holding(String name, long bytes) {
    ClientMemory.Account account = memory.open(_ -> events.add(name));
    account.hold(bytes, 0);
    return account;
  }

  private static void check(ClientMemory.Account account, long bytesPerCheck) {
    for (int i = 1; i <= ClientMemory.SLOW_CHECKS; i++) {
      account.check(i * bytesPerCheck);
    }
  }

  @Test
  void loanBoundsTheMessagesThatSubscribersShare() {
    var account =
        new MemoryAccount(new MemoryRules(256 << 20, 112 << 20, MemoryRules.NO_CAP), (_, _) -> {});
    ClientMemory replies = new ClientMemory(account, timers::add);
    account.countData(() -> 100 << 20);
    account.countLoan(() -> 80 << 20, () -> 68 << 20);
    List<ClientMemory.Account> subscribers = List.of(replies.open(_ -> {}), replies.open(_ -> {}));
    byte[] message = new byte[1 << 20];
    for (int i = 0; i < 32; i++) {
      byte[] next = message.clone();
      subscribers.forEach(it -> it.retain(next));
      assertThat(replies.used()).isLessThanOrEqualTo(24 << 20);
    }
  }

  @Test
  void onlyTheLargestSlowClientIsClosedAndThenAReadContinues() {
    ClientMemory.Account small = holding("small", 100);
    check(small, 0);
    check(holding("large", 400), 0);
    check(holding("reading", 800), ClientMemory.PROGRESS);
    memory.reserve(5000, _ -> events.add("read"));
    assertThat(events).isEmpty();

    small.check(0);

    assertThat(events).containsExactly("large", "read");
    assertThat(memory.closedClients()).isEqualTo(1);
  }

  @Test
  void evictedClientStopsOutputUntilItsThreadHasClosedIt() {
    ClientMemory.Account largest = holding("largest", 1000);
    holding("second", 900);
    assertThat(memory.isOverrun()).isFalse();

    holding("third", 800);
    assertThat(events).containsExactly("largest");
    assertThat(memory.isOverrun()).isTrue();

    largest.close();
    assertThat(memory.isOverrun()).isFalse();
  }

  @Test
  void loneClientMayExceedTheBudgetUntilAnotherNeedsIt() {
    ClientMemory.Account lone = holding("lone", 9000);
    check(lone, 0);
    assertThat(events).isEmpty();

    memory.reserve(1, _ -> events.add("read"));
    lone.check(0);

    assertThat(events).containsExactly("lone", "read");
  }

  @Test
  void answerThatFillsTheBudgetIsCountedBeforeTheNextStarts() {
    ClientMemory.AnswerSpace first = memory.reserve(2000, _ -> {});
    memory.reserve(2000, _ -> events.add("second"));
    first.release();
    ClientMemory.Account reader = holding("first", 2000);
    timers.forEach(Runnable::run);
    assertThat(events).isEmpty();
    reader.hold(0, 0);
    assertThat(events).containsExactly("second");
  }

  @Test
  void nextAnswerWaitsForABusyThreadToCountTheFirst() {
    List<Runnable> busyThread = new ArrayList<>();
    memory.countedOn(List.<Executor>of(Runnable::run, busyThread::add));
    ClientMemory.AnswerSpace first = memory.reserve(2000, _ -> {});
    memory.reserve(2000, _ -> events.add("second"));
    first.release();
    timers.forEach(Runnable::run);
    assertThat(events).isEmpty();
    busyThread.forEach(Runnable::run);
    assertThat(events).containsExactly("second");
  }

  @Test
  void answersGoOneAtATimeWhileTransactionsFillTheBudget() {
    holding("transaction", 0).hold(0, 1200);
    ClientMemory.AnswerSpace first = memory.reserve(10, _ -> events.add("first"));
    memory.reserve(10, _ -> events.add("second"));
    assertThat(events).containsExactly("first");

    ClientMemory.Account reader = holding("reader", 300);
    first.release();
    assertThat(events).containsExactly("first");
    reader.hold(0, 0);
    assertThat(events).containsExactly("first", "second");
  }

  @Test
  void floodOfMessagesClosesSubscribersAndNoClientThatWaitsOrReads() {
    holding("transaction", 0).hold(0, 1200);
    holding("reader", 700);
    holding("other reader", 700);
    for (int i = 0; i < 10; i++) {
      ClientMemory.Account subscriber = holding("subscriber", 0);
      subscriber.getsMessages();
      subscriber.hold(300, 0);
    }
    assertThat(events).hasSize(8).containsOnly("subscriber");
  }

  @Test
  void fastReaderDoesNotGetASmallSlowClientClosed() {
    check(holding("reading", 1200), ClientMemory.PROGRESS);
    check(holding("small", 20), 0);

    assertThat(events).isEmpty();
  }

  @Test
  void messageToManySubscribersCountsOnce() {
    byte[] message = new byte[900];
    List<ClientMemory.Account> all = List.of(holding("a", 0), holding("b", 0), holding("c", 0));
    all.forEach(account -> account.retain(message));
    all.get(0).releaseOldest();
    all.get(1).close();
    assertThat(memory.used()).isEqualTo(900);
    all.get(2).releaseOldest();
    assertThat(memory.used()).isZero();
    assertThat(events).isEmpty();
  }

  @Test
  void memoryThatCannotWaitIsBoundedBeforeAnyCheck() {
    for (int i = 0; i < 100; i++) {
      holding("client", 500);
    }
    assertThat(memory.used()).isEqualTo(2000);
  }

  @Test
  void reservationsAreGrantedInOrderWithinAQuarter() {
    ClientMemory.AnswerSpace first = memory.reserve(200, _ -> events.add("first"));
    memory.reserve(200, _ -> events.add("given up")).release();
    memory.reserve(200, _ -> events.add("second"));
    memory.reserve(20, _ -> events.add("third"));
    assertThat(events).containsExactly("first");
    assertThat(memory.isTight()).isTrue();
    first.release();
    assertThat(events).containsExactly("first", "second", "third");
    assertThat(memory.isTight()).isFalse();
  }

  @Test
  void moderateReservationsPassLargeOnesAndDoNotStarveThem() {
    ClientMemory.AnswerSpace first = memory.reserve(300, _ -> events.add("first"));
    memory.reserve(300, _ -> events.add("second"));
    memory.reserve(10, _ -> events.add("moderate"));
    assertThat(events).containsExactly("first", "moderate");

    first.release();
    assertThat(events).containsExactly("first", "moderate", "second");
  }

  @Test
  void repliesUseTheMemoryThatTheDataLeavesFree() {
    MemoryAccount account = Accounts.ample();
    ClientMemory uncapped = new ClientMemory(account, Runnable::run);
    ClientMemory.Account reader = uncapped.open(_ -> {});
    reader.hold(uncapped.limit() - 1, 0);
    assertThat(uncapped.isTight()).isFalse();

    account.countData(account.rules()::data);
    reader.check(0);

    assertThat(uncapped.isTight()).isTrue();
  }
}
