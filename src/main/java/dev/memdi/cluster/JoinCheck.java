package dev.memdi.cluster;

import com.typesafe.config.Config;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.cluster.ConfigValidation;
import org.apache.pekko.cluster.Invalid;
import org.apache.pekko.cluster.JoinConfigCompatChecker;
import org.apache.pekko.cluster.Valid;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.collection.immutable.Seq;
import scala.jdk.javaapi.CollectionConverters;

/**
 * Compares a setting before a node joins. Pekko Cluster runs the check at a member first, and then
 * at the joining node. If the member objects, the joining node does not learn its setting. So the
 * member leaves the verdict to the joining node, which logs both values.
 */
public abstract class JoinCheck extends JoinConfigCompatChecker {
  /** Pekko hides this key of {@code memdi-cluster.conf} from the check at the member. */
  static final String JOINS = "memdi-joins";

  private static final Logger LOG = LoggerFactory.getLogger(JoinCheck.class);

  private final String key;

  JoinCheck(String key) {
    this.key = key;
  }

  /** How the two differ, if they do. The values are empty for nodes that lack the key. */
  abstract Optional<String> difference(String there, String here);

  /** Returns advice for the operator of a rejected node. */
  abstract String advice(String cluster, String own);

  @Override
  public Seq<String> requiredKeys() {
    return seq(key);
  }

  @Override
  public ConfigValidation check(Config theirs, Config ours) {
    String there = value(theirs, key);
    String here = value(ours, key);
    Optional<String> difference = difference(there, here);
    if (difference.isEmpty()) {
      return Valid.getInstance();
    }
    if (ours.hasPath(JOINS)) {
      LOG.error("the cluster rejected this node: {}", advice(there, here));
    } else {
      LOG.warn("rejected a node that wanted to join: {}", difference.get());
      if (theirs.hasPath(ClusterNameCheck.KEY)) { // else it may be no memdi node, and not check
        return Valid.getInstance();
      }
    }
    return new Invalid(seq(difference.get()));
  }

  public static String value(Config config, String key) {
    return config.hasPath(key) ? config.getString(key) : "";
  }

  private static Seq<String> seq(String one) {
    return CollectionConverters.asScala(List.of(one)).toSeq();
  }
}
