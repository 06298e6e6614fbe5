// Talks to Redis through hiredis.
#include "apps/caucus-redis/redis_connection.hpp"

#include "actors/runtime/blocking.hpp"
#include "apps/caucus-redis/query_queue.hpp"
#include "apps/caucus-redis/schema.hpp"
#include "auth/key_registry.hpp"

#include <hiredis/hiredis.h>
#include <spdlog/spdlog.h>

#include <memory>
#include <poll.h>
#include <thread>

namespace caucus::redis {

namespace {

using namespace std::chrono_literals;

/// Timeout in seconds, after which Redis is considered down.
constexpr timeval patience{5, 0};
constexpr std::chrono::milliseconds retry_min = 100ms, retry_max = 2s;
constexpr const char* secret_key = "chat:token_secret";

/// Counts reconnects of the Redis connection that runs queries. It may now
/// point to another Redis server, so the subscriber connections reconnect when
/// this changes.
std::atomic<std::uint64_t> reconnects{0};

/// After a failover, the old primary is a replica and rejects writes. Redis 6
/// puts the error code in the middle of a script's error message.
bool is_from_replica(const response& got) {
  return got.error == errc::unavailable
         && (got.text.find("READONLY") != std::string::npos
             || got.text.find("MASTERDOWN") != std::string::npos);
}

response copy_of(const redisReply& reply) {
  response out;
  if (reply.type == REDIS_REPLY_ERROR) // such as out of memory
    out.error = errc::unavailable;
  if (reply.type == REDIS_REPLY_INTEGER)
    out.text = std::to_string(reply.integer);
  else if (reply.type == REDIS_REPLY_ARRAY)
    for (std::size_t i = 0; i < reply.elements; ++i)
      out.items.push_back(copy_of(*reply.element[i]));
  else if (reply.type != REDIS_REPLY_NIL)
    out.text.assign(reply.str, static_cast<std::size_t>(reply.len));
  return out;
}

/// A Redis connection that closes on the first I/O error.
class wire {
public:
  explicit wire(const address& where) : where_(where) {}

  explicit operator bool() const noexcept { return context_ != nullptr; }
  /// How long to wait before the next `open`.
  [[nodiscard]] std::chrono::milliseconds pause() const { return pause_; }

  /// Connects, and returns the reply to `first`. Closes the connection if that
  /// command fails, for example because Redis is still loading its data.
  response open(const command& first) {
    context_.reset(
      redisConnectWithTimeout(where_.host.c_str(), where_.port, patience));
    response got{
      context_ ? context_->errstr : "out of memory", {}, errc::unavailable};
    if (context_ && context_->err == 0) {
      redisSetTimeout(context_.get(), patience);
      redisEnableKeepAlive(context_.get());
      if (!where_.password.empty())
        append({"AUTH", where_.password});
      append(first);
      if (!where_.password.empty())
        (void)read(); // if AUTH fails, so does the next command
      got = read();
    }
    if (got.error != errc::none)
      context_.reset();
    pause_ = *this ? retry_min : std::min(2 * pause_, retry_max);
    if (*this)
      note_recovery();
    else
      note_problem(got.text);
    return got;
  }

  void append(const command& command) {
    std::vector<const char*> words;
    std::vector<std::size_t> sizes;
    for (const auto& word : command) {
      words.push_back(word.data());
      sizes.push_back(word.size());
    }
    redisAppendCommandArgv(context_.get(), static_cast<int>(words.size()),
                           words.data(), sizes.data());
  }

  /// Flushes the appended commands, and waits for the next reply.
  response read() {
    void* reply = nullptr;
    if (!context_ || redisGetReply(context_.get(), &reply) != REDIS_OK) {
      context_.reset();
      return {"no response", {}, errc::timeout};
    }
    const std::unique_ptr<void, decltype(&freeReplyObject)> owner{
      reply, freeReplyObject};
    return copy_of(*static_cast<redisReply*>(reply));
  }

  /// Reads from a subscription. If that is idle, sends PING, so that `read`
  /// times out on a dead connection. TCP keepalive does not see past a proxy.
  response read_or_ping() {
    constexpr std::chrono::milliseconds idle = limits::redis_probe_interval;
    pollfd socket{context_->fd, POLLIN, 0};
    if (context_->reader->pos >= context_->reader->len
        && ::poll(&socket, 1, static_cast<int>(idle.count())) <= 0)
      append({"PING"});
    auto got = read();
    if (!context_)
      note_problem("the subscription connection was lost");
    return got;
  }

  void close() { context_.reset(); }

  /// Logs a problem only when it changes.
  void note_problem(const std::string& problem) {
    if (std::exchange(problem_, problem) != problem)
      spdlog::warn("msg=redis_fails reason=\"{}\"", problem);
  }

  void note_recovery() {
    if (std::exchange(problem_, std::nullopt))
      spdlog::warn("msg=redis_back reason=\"\"");
  }

private:
  address where_;
  std::unique_ptr<redisContext, decltype(&redisFree)> context_{nullptr,
                                                               redisFree};
  std::chrono::milliseconds pause_ = retry_min;
  std::optional<std::string> problem_;
};

// -- the Redis connection for commands (step 3 in README.md) ------------------

class data_state {
public:
  static inline const char* name = "redis_data";

  data_state(data_actor::pointer self, const address& where, std::string secret,
             std::uint32_t units_per_second)
    : self_(self), wire_(where),
      queue_(units_per_second), store_secret_{"SET", secret_key,
                                              std::move(secret), "NX"} {}

  data_actor::behavior_type make_behavior() {
    connect();
    probe();
    return {[this](query& asked) { return ask(std::move(asked)); },
            [this](caf::tick_atom) { flush(); }};
  }

private:
  /// The first command is a write, so that connecting to a read-only replica
  /// fails.
  void connect() {
    wire_.open(store_secret_);
    redis_is_up = bool{wire_};
    if (!wire_)
      self_->run_delayed(wire_.pause(), [this] { connect(); });
    else if (std::exchange(was_connected_, true))
      ++reconnects;
  }

  /// Detects a failover even when no client is writing.
  void probe() {
    if (wire_) {
      wire_.append(store_secret_);
      reconnect_if(is_from_replica(read()));
    }
    self_->run_delayed(limits::redis_probe_interval, [this] { probe(); });
  }

  void reconnect_if(bool is_replica) {
    if (is_replica)
      wire_.close();
    if (!wire_) {
      redis_is_up = false;
      connect();
    }
  }

  caf::result<response> ask(query asked) {
    auto promise = self_->make_response_promise<response>();
    queue_.push({std::move(asked), [promise](response got) mutable {
                   promise.deliver(std::move(got));
                 }});
    flush_later();
    return promise;
  }

  /// Schedules `flush` with a message to this actor, so that the queries
  /// already in its mailbox can compete for the next batch.
  void flush_later() {
    if (!queue_.empty() && !std::exchange(will_flush_, true))
      self_->send(self_, caf::tick_atom_v);
  }

  void flush() {
    will_flush_ = false;
    const auto batch = queue_.take_batch(now());
    if (wire_)
      run(batch);
    else
      for (const auto& job : batch)
        job.done({.error = errc::unavailable});
    flush_later();
  }

  void run(const std::vector<query_queue::job>& batch) {
    for (const auto& job : batch)
      wire_.append(job.asked.words);
    bool is_replica = false;
    for (const auto& job : batch) {
      auto got = read();
      is_replica |= is_from_replica(got);
      if (job.asked.words.front() == "EVAL")
        got = read_script_response(std::move(got));
      queue_.finish(job, std::move(got), now());
    }
    reconnect_if(is_replica);
  }

  response read() {
    auto got = wire_.read();
    if (got.error == errc::unavailable)
      wire_.note_problem(got.text);
    return got;
  }

  [[nodiscard]] query_queue::time now() const {
    return self_->clock().now().time_since_epoch();
  }

  data_actor::pointer self_;
  wire wire_;
  query_queue queue_;
  command store_secret_;
  bool was_connected_ = false;
  bool will_flush_ = false;
};

} // namespace

std::string shared_secret(const address& where) {
  wire connection{where};
  connection.open(
    {"SET", secret_key, auth::hash_of_key(auth::new_key()), "NX"});
  return connection ? connection.open({"GET", secret_key}).text : std::string{};
}

data_actor spawn_redis_connection(caf::actor_system& sys, const address& where,
                                  const std::string& secret,
                                  std::uint32_t units_per_second) {
  using impl = with_named_thread<data_actor::stateful_impl<data_state>>;
  return sys.spawn<impl, caf::detached>(where, secret, units_per_second);
}

// -- the Redis subscriber connections (step 4 in README.md) -------------------

void spawn_subscriber(caf::actor_system& sys, const address& where,
                      const std::vector<std::string>& topics,
                      const hub_actor& hub) {
  command subscribe{"SUBSCRIBE"};
  subscribe.insert(subscribe.end(), topics.begin(), topics.end());
  sys.spawn([=](caf::blocking_actor* self) { // lives as long as the process
    std::size_t queued_bytes = 0;
    for (wire connection{where};;
         std::this_thread::sleep_for(connection.pause())) {
      const auto known = reconnects.load();
      connection.open(subscribe);
      if (connection)
        caf::anon_send(hub, publication{});
      while (connection && known == reconnects) {
        const auto got = connection.read_or_ping();
        if (got.items.size() != 3 || got.items[0].text != "message")
          continue;
        publication event{got.items[1].text, got.items[2].text};
        queued_bytes += sizeof event + event.text.size();
        if (queued_bytes < limits::redis_published_bytes_max) {
          caf::anon_send(hub, std::move(event));
          continue;
        }
        queued_bytes = 0;
        // Errors are ignored: the hub lives as long as the process.
        self->request(hub, caf::infinite, std::move(event))
          .receive([] {}, [](const caf::error&) {});
      }
    }
  });
}

} // namespace caucus::redis
