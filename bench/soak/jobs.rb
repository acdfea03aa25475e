# Sidekiq in the soak test. Run by ruby, it adds jobs; loaded by sidekiq, it does them. Both find the nodes by Sentinel.
require "sidekiq"

JOBS_PER_SECOND = 25

def record(stream, text)
  File.write(File.join(ENV["HISTORY"], stream), "#{Time.now.to_f} #{text}\n", mode: "a")
end

redis = {
  url: "rediss://mymaster", role: :master, username: "shop", password: ENV["SECRET"], timeout: 7, connect_timeout: 1,
  sentinels: ENV["HOSTS"].split.map { |host| { host: host, port: 26379 } }, ssl_params: { ca_file: ENV["CA"] }
}
Sidekiq.configure_client { |config| config.redis = redis }
Sidekiq.configure_server do |config|
  config.redis = redis
  config.logger.level = Logger::WARN
end

class Note
  include Sidekiq::Worker

  def perform(number)
    record("sidekiq-done", number)
  end
end

unless Sidekiq.server?
  1.step do |number|
    Note.perform_async(number)
    record("sidekiq-added", number)
    sleep(1.0 / JOBS_PER_SECOND)
  rescue Redis::BaseError, OpenSSL::SSL::SSLError, SystemCallError => error
    record("errors", "Sidekiq: #{error.message}")
    sleep(0.2)
  end
end
