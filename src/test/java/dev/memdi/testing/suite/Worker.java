package dev.memdi.testing.suite;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;
import static org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder.request;

import dev.memdi.testing.BuildSummary;
import dev.memdi.testing.NodeStarts;
import dev.memdi.testing.SkipsFail;
import dev.memdi.testing.TestProfile;
import java.io.EOFException;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.platform.launcher.Launcher;
import org.junit.platform.launcher.LauncherSession;
import org.junit.platform.launcher.TagFilter;
import org.junit.platform.launcher.core.LauncherConfig;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary.Failure;

/** The program of a {@link WorkerJvm}. It runs the classes that it is sent, one at a time. */
public final class Worker {
  private static final double CLOCK_TICKS_PER_SECOND = 100;

  private Worker() {}

  /** Takes the port of the JVM that has started this one. */
  public static void main(String[] arguments) throws IOException {
    LauncherConfig config =
        LauncherConfig.builder().enableLauncherSessionListenerAutoRegistration(false).build();
    try (Socket socket =
            new Socket(InetAddress.getLoopbackAddress(), Integer.parseInt(arguments[0]));
        LauncherSession session = LauncherFactory.openSession(config)) {
      ObjectOutputStream results = new ObjectOutputStream(socket.getOutputStream());
      ObjectInputStream requests = new ObjectInputStream(socket.getInputStream());
      while (true) {
        String name = requests.readUTF();
        PrintStream log = new PrintStream(requests.readUTF(), UTF_8);
        System.setOut(log);
        System.setErr(log);
        results.writeObject(run(session.getLauncher(), name));
      }
    } catch (EOFException e) {
      System.exit(0); // also if a test has left a thread
    }
  }

  private static ClassResult run(Launcher launcher, String name) throws IOException {
    LauncherDiscoveryRequestBuilder request =
        request().selectors(selectClass(TestClass.PREFIX + name));
    if (!TestProfile.isSoak()) {
      request.filters(TagFilter.excludeTags("soak"));
    }
    SummaryGeneratingListener counts = new SummaryGeneratingListener();
    SkipsFail skips = new SkipsFail();
    long begun = System.nanoTime();
    double cpuBefore = cpuSeconds();
    int startsBefore = NodeStarts.count();

    launcher.execute(request.build(), counts, skips);

    double seconds = (System.nanoTime() - begun) / 1e9;
    Cost cost = new Cost(1, seconds, cpuSeconds() - cpuBefore, NodeStarts.count() - startsBefore);
    List<String> failures = new ArrayList<>();
    counts.getSummary().getFailures().forEach(failure -> failures.add(logged(failure)));
    skips.skipped().forEach(skip -> failures.add("skipped: " + skip));
    long passed = counts.getSummary().getTestsSucceededCount();
    if (passed == 0 && failures.isEmpty()) {
      failures.add("no test ran");
    }
    return new ClassResult(name, passed, failures, BuildSummary.takeNotes(), cost);
  }

  /** Writes the whole failure to the class's log, and returns its beginning. */
  private static String logged(Failure failure) {
    String test = failure.getTestIdentifier().getLegacyReportingName();
    System.err.println("FAILED: " + test);
    failure.getException().printStackTrace();
    String message = failure.getException().toString().replaceAll("\\s+", " ");
    return test + ": " + message.substring(0, Math.min(message.length(), 400));
  }

  /** Returns the CPU time of this JVM and its children, whether these have ended or not. */
  private static double cpuSeconds() throws IOException {
    String stat = Files.readString(Path.of("/proc/self/stat"));
    String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
    // utime, stime, cutime and cstime of proc_pid_stat(5)
    long ticks = Arrays.stream(fields, 11, 15).mapToLong(Long::parseLong).sum();
    long millisOfRunning =
        ProcessHandle.current()
            .descendants()
            .mapToLong(child -> child.info().totalCpuDuration().orElse(Duration.ZERO).toMillis())
            .sum();
    return ticks / CLOCK_TICKS_PER_SECOND + millisOfRunning / 1e3;
  }
}
