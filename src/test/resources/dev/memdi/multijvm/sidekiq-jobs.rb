# The jobs of QueuesIT. Run directly, it enqueues one job for each line of its input.
require "sidekiq"

class Note
  include Sidekiq::Worker

  def perform(name)
    Sidekiq.redis { |redis| redis.rpush("performed", name) }
  end
end

# Sidekiq's own scheduler needs a Lua script. docs/redis.md shows this class.
class EnqueueWithoutScript
  def enqueue_jobs
    Sidekiq.redis do |redis|
      %w[retry schedule].each do |set|
        redis.zrangebyscore(set, "-inf", Time.now.to_f, limit: [0, 1000]).each do |job|
          Sidekiq::Client.push(Sidekiq.load_json(job)) if redis.zrem(set, job)
        end
      end
    end
  end
end
Sidekiq.options[:scheduled_enq] = EnqueueWithoutScript
Sidekiq.options[:poll_interval_average] = 0.2

if __FILE__ == $PROGRAM_NAME
  $stdin.each_line(chomp: true) do |name|
    name.start_with?("later") ? Note.perform_in(0.5, name) : Note.perform_async(name)
  end
end
