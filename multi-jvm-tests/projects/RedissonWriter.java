import org.redisson.Redisson;
import org.redisson.api.RList;
import org.redisson.client.RedisException;
import org.redisson.client.codec.StringCodec;
import org.redisson.config.Config;
import org.redisson.config.ReadMode;
import org.redisson.config.SentinelServersConfig;

/** A writer of SentinelWriters, with Redisson 4. The arguments are LIST SECRET PORT... */
public final class RedissonWriter {
  private RedissonWriter() {}

  public static void main(String[] arguments) throws InterruptedException {
    Config config = new Config().setPassword(arguments[1]);
    SentinelServersConfig sentinels =
        config
            .useSentinelServers()
            .setMasterName("mymaster")
            .setReadMode(ReadMode.MASTER)
            .setTimeout(7000);
    for (int i = 2; i < arguments.length; i++) {
      sentinels.addSentinelAddress("redis://127.0.0.1:" + arguments[i]);
    }
    RList<String> list = Redisson.create(config).getList(arguments[0], StringCodec.INSTANCE);
    for (int number = 0; ; ) {
      try {
        list.add(Integer.toString(number));
        System.out.println(number++);
        Thread.sleep(2);
      } catch (RedisException e) {
        System.out.println("failed: " + e);
        Thread.sleep(50);
      }
    }
  }
}
