package dev.memdi.testing;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.TestDescriptor;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.launcher.PostDiscoveryFilter;

/** With {@code -Dslice=N}, runs only the classes of that slice. {@code -Dsmoke} adds SmokeIT. */
public final class SliceFilter implements PostDiscoveryFilter {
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
      classes.add("dev.memdi.multijvm.SmokeIT");
    }
    return classes;
  }

  private boolean isInSlice(TestDescriptor test) {
    return (test.getSource().orElse(null) instanceof ClassSource source
            && classes.orElseThrow().contains(source.getClassName()))
        || test.getParent().filter(this::isInSlice).isPresent();
  }
}
