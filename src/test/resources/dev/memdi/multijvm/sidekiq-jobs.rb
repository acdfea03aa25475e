# The jobs of SidekiqJobs. Run directly, it enqueues one job for each line of its input.
require "sidekiq"

class Note
  include Sidekiq::Worker

  def perform(name)
    Sidekiq.redis { |redis| redis.rpush("performed", name) }
  end
end

# By default, the scheduler would begin after 10 to 15 seconds.
Sidekiq.options[:poll_interval_average] = 0.2

# Above the nodes' timeout of requests. After its own timeout, the client sends a command again.
Sidekiq.redis = { network_timeout: 60 }

if __FILE__ == $PROGRAM_NAME
  $stdin.each_line(chomp: true) do |name|
    case name
    when /^later/ then Note.perform_in(0.5, name)
    when /^urgent/ then Note.set(queue: "critical").perform_async(name)
    else Note.perform_async(name)
    end
  end
end
