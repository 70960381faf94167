# A Sidekiq process that also enqueues jobs for both instances. Run it with `sidekiq -r FILE -q $INSTANCE`.

INSTANCE = ENV.fetch("INSTANCE")
Redis.silence_deprecations = true

def say(word, value)
  $stdout.syswrite("#{word} #{value}\n")
end

class Job
  include Sidekiq::Worker

  def perform(id)
    say("ran", id)
  end
end

def produce
  0.step do |n|
    %w[exposed spared].each do |queue|
      id = format("%s-%s-%05d", INSTANCE, queue, n)
      Job.set(queue: queue).perform_async(id)
      say("sent", id)
    rescue Redis::BaseConnectionError => e
      say("disconnected", e.inspect)
    end
    sleep(0.2)
  end
end

Sidekiq.configure_server do |config|
  # Sidekiq logs the errors of its own threads. The lower levels include a warning about latency on a busy machine.
  config.logger.level = :error
  config.logger.formatter = proc { |_, _, _, message| "logged #{message}\n" }
  config.on(:startup) { Thread.new { produce }.abort_on_exception = true }
end
