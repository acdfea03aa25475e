# A writer of SentinelWriters, with the gem redis 4: ruby sentinel-writer.rb LIST SECRET PORT...

require "redis"

list, secret, *ports = ARGV
redis = Redis.new(url: "redis://mymaster", password: secret, timeout: 7,
  sentinels: ports.map { |port| { host: "127.0.0.1", port: port.to_i } })

$stdout.sync = true
(0..).each do |number|
  redis.rpush(list, number)
  puts number
  sleep 0.002
rescue Redis::BaseError => error
  puts "failed: #{error.inspect}"
  sleep 0.05
  retry
end
