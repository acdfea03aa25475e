package dev.memdi.cluster.discovery;

import dev.memdi.api.jdk.Words;
import dev.memdi.cluster.discovery.Formation.Answer;
import dev.memdi.cluster.discovery.Formation.Standing;
import dev.memdi.config.Address;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A message that nodes exchange before they start a cluster ({@link Formation}). It is sent as
 * text, which any release can read, since the name of a service may also lead to nodes of older
 * ones:
 *
 * <pre>
 *   question 17 10.0.0.1:25521
 *   answer 17 10.0.0.2:25521 free 5200 10.0.0.1:25521,10.0.0.2:25521 841 3 0/kept/2/97/b#1f/a#3c,b#1f
 * </pre>
 *
 * The number is that of the round, and the address that of the sender. An answer then says whether
 * the sender can be counted ({@link Standing}), and for how many milliseconds it has found these
 * nodes, and last what it remembers of a {@link FormerCluster}, with its {@link CatalogLog} if it
 * has a disk. Each word other than {@code free} keeps the receiver from starting a cluster. So
 * later releases can add reasons. They can also add words at the end, which earlier ones pass over.
 */
sealed interface PeerMessage {
  /** The last word of a node on which {@code memdi.cluster.others-lost} is on. */
  String OTHERS_LOST = "others-lost";

  /** The address of the sender, which is that of its Pekko remoting. */
  Address from();

  String text();

  record Question(int round, Address from) implements PeerMessage {
    @Override
    public String text() {
      return "question %d %s".formatted(round, from);
    }
  }

  record Reply(int round, Address from, Answer answer) implements PeerMessage {
    @Override
    public String text() {
      return "answer %d %s %s %d %s %d %d%s%s"
          .formatted(
              round,
              from,
              Words.of(answer.standing()),
              answer.unchanged().toMillis(),
              answer.found().stream().map(Address::toString).collect(Collectors.joining(",")),
              answer.former().age(),
              answer.former().nodes(),
              answer.former().log().map(log -> " " + log.text()).orElse(""),
              answer.othersLost() ? " " + OTHERS_LOST : "");
    }
  }

  /** A later release may have other reasons not to be counted. */
  private static Standing standing(String word) {
    return Words.parse(Standing.class, word).orElse(Standing.MEMBER);
  }

  /** Empty if this release does not know such a message. */
  static Optional<PeerMessage> parse(String text) {
    String[] words = text.split(" ", -1);
    Optional<Address> from = words.length > 2 ? Address.parse(words[2]) : Optional.empty();
    if (from.isEmpty() || !isNumber(words[1])) {
      return Optional.empty();
    }
    int round = Integer.parseInt(words[1]);
    if (words[0].equals("question")) {
      return Optional.of(new Question(round, from.get()));
    }
    if (!words[0].equals("answer") || words.length < 6 || !isNumber(words[4])) {
      return Optional.empty();
    }
    List<Optional<Address>> found = Stream.of(words[5].split(",")).map(Address::parse).toList();
    Duration unchanged = Duration.ofMillis(Integer.parseInt(words[4]));
    return Optional.of(
        new Reply(
            round,
            from.get(),
            new Answer(
                standing(words[3]),
                found.stream().flatMap(Optional::stream).toList(),
                unchanged,
                former(words),
                List.of(words).subList(6, words.length).contains(OTHERS_LOST))));
  }

  /** The first versions that sent answers did not know it. */
  private static FormerCluster former(String[] words) {
    return words.length >= 8 && words[6].matches("\\d{1,18}") && isNumber(words[7])
        ? new FormerCluster(
            Long.parseLong(words[6]),
            Integer.parseInt(words[7]),
            words.length >= 9 ? CatalogLog.parse(words[8]) : Optional.empty())
        : FormerCluster.NONE;
  }

  private static boolean isNumber(String word) {
    return word.matches("\\d{1,9}");
  }
}
