package dev.memdi.access;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.config.UserFeed;
import dev.memdi.edge.resp.StandardCommands;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Stored rules are evaluated with today's categories, so a change of these changes the permissions
 * of existing users. {@code src/test/compat/categories.txt} has the categories of the last release.
 */
class ReleasedCategoriesTest {
  private static final Path COMPAT = Path.of("src/test/compat");

  /** The only release with other categories than today's. */
  private static final Path OF_040 = COMPAT.resolve("categories-0.4.0.txt");

  private final List<RuledCommand> today = StandardCommands.table().ruled();

  @Test
  void releasedCommandsKeepTheirCategories() throws IOException {
    List<String> lines = today.stream().map(ReleasedCategoriesTest::line).toList();
    Files.write(Files.createDirectories(Path.of("target")).resolve("categories.txt"), lines);

    assertThat(Files.readAllLines(COMPAT.resolve("categories.txt")))
        .isNotEmpty()
        .filteredOn(it -> !lines.contains(it))
        .as("changed since the last release")
        .isEmpty();
  }

  private static String line(RuledCommand command) {
    return Stream.concat(Stream.of(command.name()), command.categories().stream().sorted())
        .collect(Collectors.joining(" "));
  }

  @Test
  void warningNamesExactlyTheCommandsThatDifferFrom040() throws IOException {
    Map<String, Need> needs =
        today.stream().collect(Collectors.toMap(RuledCommand::name, RuledCommand::need));
    List<RuledCommand> earlier = new ArrayList<>();
    for (String line : Files.readAllLines(OF_040)) {
      List<String> words = List.of(line.split(" "));
      Set<String> categories = Set.copyOf(words.subList(1, words.size()));
      earlier.add(new RuledCommand(words.getFirst(), categories, needs.get(words.getFirst())));
    }
    for (String category :
        today.stream().flatMap(it -> it.categories().stream()).distinct().toList()) {
      for (String text : List.of("+@%s", "+@all -@%s", "role=reader +@%s", "role=writer -@%s")) {
        List<String> rules = List.of(text.formatted(category).split(" "));
        CommandPermissions before = permissions(rules, earlier);
        CommandPermissions now = permissions(rules, today);
        List<String> restoring =
            earlier.stream()
                .map(RuledCommand::name)
                .filter(name -> before.allow(name) != now.allow(name))
                .map(name -> (before.allow(name) ? "+" : "-") + name)
                .toList();

        assertThat(ChangedCategories.restoring(old(rules))).as("%s", rules).isEqualTo(restoring);
        List<String> restored = Stream.concat(rules.stream(), restoring.stream()).toList();
        assertThat(ChangedCategories.restoring(old(restored))).isEmpty();
      }
    }
  }

  private static CommandPermissions permissions(List<String> rules, List<RuledCommand> table) {
    return UserRules.of(rules).toUser("user", () -> table).grants().commands();
  }

  private static UserFeed.Stored old(List<String> rules) {
    return new UserFeed.Stored("1", rules, false);
  }

  @Test
  void usersWithTheSameChangeShareAWarning() {
    List<String> careful = List.of("on", "~*", "+@all", "-@dangerous");
    UserFeed feed = new UserFeed();
    feed.follow(
        new TreeMap<>(
            Map.of(
                "cart", old(careful),
                "shop", old(careful),
                "all", old(List.of("+@all")),
                "role", old(List.of("role=reader")),
                "new", new UserFeed.Stored("1", careful, true),
                "of-0.5", old(List.of("+@read", "-ft.hybrid")))));

    assertThat(ChangedCategories.warnings(feed))
        .singleElement()
        .asString()
        .contains("the users cart, shop allow", "memdi user set NAME -- +ft.tagvals");
  }
}
