package dev.memdi.testing;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.TestDescriptor;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.launcher.PostDiscoveryFilter;

/** With {@code -Dslice=N}, runs only the classes of that slice. */
public final class SliceFilter implements PostDiscoveryFilter {
  /** The long tests that CI runs for every commit, by adding {@code -Dsmoke} to its first slice. */
  static final List<String> SMOKE =
      List.of(
          "dev.memdi.EarlierReleasesTest",
          "dev.memdi.architecture.ArchitectureTest",
          "dev.memdi.architecture.SourceSizeTest",
          "dev.memdi.cli.backup.RandomStateTest",
          "dev.memdi.client.ClientArtifactTest",
          "dev.memdi.command.RecordedRepliesTest",
          "dev.memdi.edge.resp.ConnectionMemoryTest",
          "dev.memdi.edge.resp.dispatch.CommandRulesTest",
          "dev.memdi.edge.resp.dispatch.LongArgumentsTest",
          "dev.memdi.multijvm.SmokeIT",
          "dev.memdi.tls.LinkTrustTest");

  private final Optional<List<String>> classes;

  public SliceFilter() {
    this(Optional.ofNullable(System.getProperty("slice")).map(SliceFilter::classesOf));
  }

  SliceFilter(Optional<List<String>> classes) {
    this.classes = classes;
  }

  @Override
  public FilterResult apply(TestDescriptor test) {
    return FilterResult.includedIf(classes.isEmpty() || isInSlice(test));
  }

  private static List<String> classesOf(String slice) {
    List<String> classes = new ArrayList<>(Slices.numbered(slice));
    if (Boolean.getBoolean("smoke")) {
      classes.addAll(SMOKE);
    }
    return classes;
  }

  private boolean isInSlice(TestDescriptor test) {
    return (test.getSource().orElse(null) instanceof ClassSource source
            && classes.orElseThrow().contains(source.getClassName()))
        || test.getParent().filter(this::isInSlice).isPresent();
  }
}
