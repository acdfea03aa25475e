import com.typesafe.config.ConfigFactory;
import dev.memdi.pekko.MemdiDurableStateStore;
import dev.memdi.pekko.MemdiProjection;
import dev.memdi.pekko.MemdiReadJournal;
import java.time.Duration;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.Done;
import org.apache.pekko.Version;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.coordination.lease.javadsl.LeaseProvider;
import org.apache.pekko.persistence.state.DurableStateStoreRegistry;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.persistence.typed.javadsl.CommandHandler;
import org.apache.pekko.persistence.typed.javadsl.EventHandler;
import org.apache.pekko.persistence.typed.javadsl.EventSourcedBehavior;
import org.apache.pekko.persistence.typed.javadsl.RetentionCriteria;
import org.apache.pekko.projection.ProjectionBehavior;
import org.apache.pekko.projection.ProjectionId;
import org.apache.pekko.projection.eventsourced.javadsl.EventSourcedProvider;

/** Uses each adapter once. The argument is a line of configuration that names the cluster. */
public final class Notes extends EventSourcedBehavior<ActorRef<String>, String, String> {
  private static final String ID = UUID.randomUUID().toString();
  private static final String PLUGINS =
      """
      pekko.persistence.journal.plugin = memdi-cluster-journal
      pekko.persistence.snapshot-store.plugin = memdi-cluster-snapshot-store
      """;

  private Notes() {
    super(PersistenceId.ofUniqueId(ID));
  }

  public static void main(String[] arguments) throws Exception {
    ActorSystem<Void> system;
    try {
      var config = ConfigFactory.load(ConfigFactory.parseString(PLUGINS + arguments[0]));
      system = ActorSystem.create(Behaviors.empty(), "notes", config);
    } catch (RuntimeException e) {
      System.out.println("the JVM lives after: " + e.getMessage());
      return;
    }
    try {
      use(system);
    } finally {
      system.terminate();
    }
  }

  private static void use(ActorSystem<Void> system) throws Exception {
    String text = "";
    for (int i = 0; i < 3; i++) { // each incarnation recovers the earlier events
      var notes = system.systemActorOf(new Notes(), "notes" + i, Props.empty());
      Duration timeout = Duration.ofMinutes(1);
      text = await(AskPattern.<ActorRef<String>, String>ask(notes, it -> it, timeout, system.scheduler()));
    }
    var states =
        DurableStateStoreRegistry.get(system)
            .getDurableStateStoreFor(MemdiDurableStateStore.class, "memdi-cluster-state");
    await(states.upsertObject(ID, 7, text, ""));
    var lease = LeaseProvider.get(system).getLease(ID, "memdi-lease", "notes");
    var last = new CompletableFuture<Long>();
    var projection =
        MemdiProjection.exactlyOnce(
            ProjectionId.of("notes", ID),
            EventSourcedProvider.<String>eventsByTag(system, MemdiReadJournal.ID, ID),
            (envelope, writes) -> {
              writes.add("INCR", ID);
              if (envelope.sequenceNr() == 3) {
                last.complete(envelope.sequenceNr());
              }
              return CompletableFuture.completedStage(Done.done());
            },
            system);
    system.systemActorOf(ProjectionBehavior.create(projection), "projection", Props.empty());
    System.out.printf(
        "Pekko %s: state %s, lease %s, projected %d%n",
        Version.current(),
        await(states.getObject(ID)).value().orElseThrow(),
        await(lease.acquire()),
        await(last));
  }

  private static <T> T await(CompletionStage<T> stage) throws Exception {
    return stage.toCompletableFuture().get(1, TimeUnit.MINUTES);
  }

  @Override
  public String emptyState() {
    return "";
  }

  @Override
  public CommandHandler<ActorRef<String>, String, String> commandHandler() {
    return (state, replyTo) -> Effect().persist("x").thenReply(replyTo, all -> all);
  }

  @Override
  public EventHandler<String, String> eventHandler() {
    return (state, event) -> state + event;
  }

  @Override
  public Set<String> tagsFor(String event) {
    return Set.of(ID);
  }

  @Override
  public RetentionCriteria retentionCriteria() {
    return RetentionCriteria.snapshotEvery(2, 1);
  }
}
