package dev.memdi.memory;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.routing.ClientMemory;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Test;

class ReplyMemoryTest {
  private final List<Runnable> timers = new ArrayList<>();
  private final List<Runnable> checks = new ArrayList<>();
  private final MemoryAccount node =
      new MemoryAccount(new MemoryRules(1 << 30, 1 << 29, 1000), (_, task) -> checks.add(task));
  private final ClientMemory memory = new ClientMemory(node, timers::add);
  private final List<String> events = new ArrayList<>();

  private ConnectionAccount holding(String name, long bytes) {
    return reading(name, bytes, 0);
  }

  private ConnectionAccount reading(String name, long bytes, long perCheck) {
    FakeSocket socket = new FakeSocket(node, () -> events.add(name));
    socket.readPerCheck = perCheck;
    socket.account.hold(bytes, 0);
    return socket.account;
  }

  private void check(int times) {
    for (int i = 0; i < times; i++) {
      List<Runnable> due = List.copyOf(checks);
      checks.clear();
      due.forEach(Runnable::run);
    }
  }

  @Test
  void loanBoundsTheMessagesThatSubscribersShare() {
    var account =
        new MemoryAccount(new MemoryRules(256 << 20, 112 << 20, MemoryRules.NO_CAP), (_, _) -> {});
    ClientMemory replies = new ClientMemory(account, timers::add);
    account.countData(() -> 100 << 20);
    account.countLoan(() -> 80 << 20, () -> 68 << 20);
    List<ConnectionAccount> subscribers =
        List.of(Accounts.connection(account), Accounts.connection(account));
    byte[] message = new byte[1 << 20];
    for (int i = 0; i < 32; i++) {
      byte[] next = message.clone();
      subscribers.forEach(it -> it.retain(next));
      assertThat(replies.used()).isLessThanOrEqualTo(24 << 20);
    }
  }

  @Test
  void onlyTheLargestSlowClientIsClosedAndThenAReadContinues() {
    holding("small", 100);
    holding("large", 400);
    reading("reading", 800, ConnectionAccount.PROGRESS);
    check(ConnectionAccount.SLOW_CHECKS);
    memory.reserve(5000, _ -> events.add("read"));
    assertThat(events).isEmpty();

    check(1);

    assertThat(events).containsExactlyInAnyOrder("read", "large");
    assertThat(node.child(Use.REPLIES).refusals()).isEqualTo(1);
  }

  @Test
  void evictedClientStopsOutputUntilItsThreadHasClosedIt() {
    ConnectionAccount largest = holding("largest", 1000);
    holding("second", 900);
    assertThat(node.connections().isOverrun()).isFalse();

    holding("third", 800);
    assertThat(events).containsExactly("largest");
    assertThat(node.connections().isOverrun()).isTrue();

    largest.close();
    assertThat(node.connections().isOverrun()).isFalse();
  }

  @Test
  void loneClientMayExceedTheBudgetUntilAnotherNeedsIt() {
    holding("lone", 9000);
    check(ConnectionAccount.SLOW_CHECKS);
    assertThat(events).isEmpty();

    memory.reserve(1, _ -> events.add("read"));
    check(1);

    assertThat(events).containsExactlyInAnyOrder("read", "lone");
  }

  @Test
  void answerThatFillsTheBudgetIsCountedBeforeTheNextStarts() {
    Reservation first = memory.reserve(2000, _ -> {});
    memory.reserve(2000, _ -> events.add("second"));
    memory.release(first);
    ConnectionAccount reader = holding("first", 2000);
    timers.forEach(Runnable::run);
    assertThat(events).isEmpty();
    reader.hold(0, 0);
    assertThat(events).containsExactly("second");
  }

  @Test
  void nextAnswerWaitsForABusyThreadToCountTheFirst() {
    List<Runnable> busyThread = new ArrayList<>();
    memory.countedOn(List.<Executor>of(Runnable::run, busyThread::add));
    Reservation first = memory.reserve(2000, _ -> {});
    memory.reserve(2000, _ -> events.add("second"));
    memory.release(first);
    timers.forEach(Runnable::run);
    assertThat(events).isEmpty();
    busyThread.forEach(Runnable::run);
    assertThat(events).containsExactly("second");
  }

  @Test
  void answersGoOneAtATimeWhileTransactionsFillTheBudget() {
    holding("transaction", 0).hold(0, 1200);
    Reservation first = memory.reserve(10, _ -> events.add("first"));
    memory.reserve(10, _ -> events.add("second"));
    assertThat(events).containsExactly("first");

    ConnectionAccount reader = holding("reader", 300);
    memory.release(first);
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
      ConnectionAccount subscriber = holding("subscriber", 0);
      subscriber.getsMessages();
      subscriber.hold(300, 0);
    }
    assertThat(events).hasSize(8).containsOnly("subscriber");
  }

  @Test
  void messagesStayWithinTheMemoryBesideALargeHeap() {
    long cap = new ProcessMemory(16L << 30, 15_000L << 20).replyBytes();
    var rules = new MemoryRules(15_000L << 20, 7_000L << 20, MemoryRules.NO_CAP, cap);
    var account = new MemoryAccount(rules, (_, _) -> {});
    for (int i = 0; i < 100; i++) {
      ConnectionAccount subscriber = Accounts.connection(account);
      subscriber.getsMessages();
      subscriber.hold(cap / 10, 0);
    }
    assertThat(account.connections().output()).isBetween(cap, 2 * cap);
  }

  @Test
  void fastReaderDoesNotGetASmallSlowClientClosed() {
    reading("reading", 1200, ConnectionAccount.PROGRESS);
    holding("small", 20);
    memory.reserve(1, _ -> events.add("read"));
    check(2 * ConnectionAccount.SLOW_CHECKS);

    assertThat(events).isEmpty();
  }

  @Test
  void messageToManySubscribersCountsOnce() {
    byte[] message = new byte[900];
    List<ConnectionAccount> all = List.of(holding("a", 0), holding("b", 0), holding("c", 0));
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
    Reservation first = memory.reserve(200, _ -> events.add("first"));
    memory.reserve(200, _ -> events.add("given up")).close();
    memory.reserve(200, _ -> events.add("second"));
    memory.reserve(20, _ -> events.add("third"));
    assertThat(events).containsExactly("first");
    assertThat(memory.isTight()).isTrue();
    memory.release(first);
    assertThat(events).containsExactly("first", "second", "third");
    assertThat(memory.isTight()).isFalse();
  }

  @Test
  void moderateReservationsPassLargeOnesAndDoNotStarveThem() {
    Reservation first = memory.reserve(300, _ -> events.add("first"));
    memory.reserve(300, _ -> events.add("second"));
    memory.reserve(10, _ -> events.add("moderate"));
    assertThat(events).containsExactly("first", "moderate");

    memory.release(first);
    assertThat(events).containsExactly("first", "moderate", "second");
  }

  @Test
  void repliesUseTheMemoryThatTheDataLeavesFree() {
    MemoryAccount account = Accounts.ample();
    ClientMemory uncapped = new ClientMemory(account, Runnable::run);
    ConnectionAccount reader = Accounts.connection(account);
    reader.hold(uncapped.limit() - 1, 0);
    assertThat(uncapped.isTight()).isFalse();

    account.countData(account.rules()::data);

    assertThat(uncapped.isTight()).isTrue();
  }
}
