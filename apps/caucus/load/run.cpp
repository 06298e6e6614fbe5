// Runs and measures one load test. The class `talk` sends messages, and the
// class `errands` reads message history. Everything runs on the event loop's
// thread.
#include "apps/caucus/load/client.hpp"
#include "apps/caucus/load/context.hpp"
#include "apps/caucus/load/day/busy_day.hpp"
#include "apps/caucus/load/plan.hpp"
#include "apps/caucus/load/progress.hpp"
#include "apps/caucus/load/report.hpp"
#include "model/limits.hpp"

#include <algorithm>
#include <cmath>
#include <iostream>
#include <random>
#include <stdexcept>

namespace caucus::cli {

namespace {

using clock = loop::clock;

/// Stop waiting for the last responses after this long without traffic.
constexpr auto silence_max = std::chrono::seconds{5};
constexpr auto reconnect_max = std::chrono::seconds{60};
constexpr auto sample_interval = std::chrono::seconds{10};
/// Backoff after an error, so that retries do not dominate the load.
constexpr auto pause_after_error = std::chrono::milliseconds{20};
/// Maximum delivery receipts in flight per connection. A later receipt covers
/// any skipped ones.
constexpr std::size_t marks_max = 64;
constexpr std::size_t padding_bytes = 74; // a body of 100 bytes in JSON

/// Sends the load test's messages. With a fixed number in flight (`window`),
/// each response triggers the next message. With a fixed `rate`, latency is
/// measured from the scheduled send time, to avoid coordinated omission when
/// the server stalls.
class talk {
public:
  explicit talk(load_context& context)
    : context_(context), conv_(context.plan.conversations.size()),
      head_(conv_.size()), padding_(padding_bytes, 'x'),
      run_(std::to_string(std::random_device{}()) + '-'),
      marking_(context.client_pool.size()) {
    context_.client_pool.on_event
      = [this](const auto& listener, const auto& item) {
          on_event(listener, item);
        };
  }

  /// Creates the conversations. Throws std::runtime_error if that fails.
  void prepare(clock::time_point deadline) {
    if (!context_.options.conv.empty()) {
      conv_.assign(conv_.size(), context_.options.conv);
      head_.assign(head_.size(), context_.options.depth);
      return;
    }
    std::size_t waiting = conv_.size();
    for (std::size_t i = 0; i < conv_.size(); ++i)
      create(i, waiting);
    auto& client_pool = context_.client_pool;
    const auto all = context_.loop.run_until(deadline, [&] {
      return waiting == 0 || !prepare_failure_.empty()
             || client_pool.lost() > 0;
    });
    if (!prepare_failure_.empty())
      throw std::runtime_error{"conv.create failed: " + prepare_failure_};
    if (!all || client_pool.lost() > 0)
      throw std::runtime_error{"conversations were not created in time "
                               + client_pool.failure()};
  }

  void start() {
    const auto speakers = context_.plan.speakers.size();
    sending_ = true;
    if (context_.options.rate > 0)
      return context_.loop.pace(
        context_.options.rate, [=, this](clock::time_point due) {
          if (!sending_)
            return pace_step::end;
          if (pending() >= speakers * limits::in_flight_max)
            return pace_step::wait;
          send(sent_.size() % speakers, due);
          return pace_step::next;
        });
    for (std::size_t i = 0; i < context_.options.window; ++i)
      send(i % speakers, clock::now());
  }

  void stop() { sending_ = false; }

  /// Whether all responses and deliveries have arrived.
  [[nodiscard]] bool quiet() const {
    const auto& totals = context_.report.totals;
    return pending() == 0 && totals.delivered >= totals.expected;
  }

  /// How many messages got neither an acknowledgement nor an error.
  [[nodiscard]] std::uint64_t pending() const {
    return sent_.size() - response_count_;
  }

  /// The `conv` field of a request, with a leading comma.
  [[nodiscard]] std::string conv_field(std::size_t conversation) const {
    return R"(,"conv":")" + conv_[conversation] + '"';
  }
  /// A lower bound on the conversation's latest seq.
  [[nodiscard]] std::uint64_t head(std::size_t conversation) const {
    return head_[conversation];
  }

  /// Reads every conversation's history, newest first, to count lost and
  /// duplicated messages.
  [[nodiscard]] read_back_counts read_back(clock::time_point deadline) {
    std::vector<bool> acknowledged;
    for (const auto& each : sent_)
      acknowledged.push_back(each.acknowledged);
    found_.emplace(run_, std::move(acknowledged));
    unread_ = conv_.size();
    for (std::size_t i = 0; i < conv_.size(); ++i)
      read_page(i, 0);
    (void)context_.loop.run_until(deadline, [this] {
      return unread_ == 0 || context_.client_pool.lost() > 0;
    });
    auto result = found_->counts();
    result.whole = unread_ == 0;
    return result;
  }

private:
  struct message {
    clock::time_point due;
    std::uint32_t speaker;
    bool acknowledged = false;
  };

  void create(std::size_t conversation, std::size_t& waiting) {
    const auto& plan = context_.plan;
    const auto& planned = plan.conversations[conversation];
    std::string members;
    for (const auto user : planned.users) {
      if (planned.direct && planned.users.size() == 2
          && user == plan.user_of_connection[planned.creator])
        continue; // the creator becomes a member automatically
      members += members.empty() ? "\"" : ",\"";
      members += context_.accounts[user].user + '"';
    }
    const std::string kind
      = planned.direct ? R"("direct")" : R"("group","title":"load")";
    context_.client_pool[planned.creator].ask(
      "conv.create", R"(,"kind":)" + kind + R"(,"members":[)" + members + ']',
      [this, conversation, &waiting](const frame_item& item) {
        conv_[conversation] = string_after(item.text, R"("conv")");
        if (item.type != frame_item::kind::reply || conv_[conversation].empty())
          prepare_failure_ = item.text;
        --waiting;
      });
  }

  void send(std::size_t speaker, clock::time_point due) {
    const auto& who = context_.plan.speakers[speaker];
    const auto number = sent_.size();
    const auto n = std::to_string(number);
    const auto fields = conv_field(who.conversation) + R"(,"cid":")" + run_ + n
                        + R"(","body":{"n":)" + n + R"(,"pad":")" + padding_
                        + R"("})";
    sent_.push_back({due, static_cast<std::uint32_t>(speaker)});
    context_.client_pool[who.connection].ask(
      "msg.send", fields,
      [this, number](const frame_item& item) { on_response(number, item); });
  }

  void on_response(std::size_t number, const frame_item& item) {
    const auto now = clock::now();
    const auto due = sent_[number].due;
    const auto speaker = sent_[number].speaker;
    const auto paced = context_.options.rate > 0;
    ++response_count_;
    if (item.type == frame_item::kind::failure) {
      context_.count_error(item);
      if (!paced)
        context_.loop.at(now + pause_after_error, [this, speaker] {
          if (sending_)
            send(speaker, clock::now());
        });
      return;
    }
    sent_[number].acknowledged = true;
    ++head_[context_.plan.speakers[speaker].conversation];
    context_.count_ack(due, now, context_.plan.speakers[speaker].listeners);
    if (sending_ && !paced)
      send(speaker, now);
  }

  void on_event(const client& listener, const frame_item& item) {
    auto& report = context_.report;
    if (item.type == frame_item::kind::heads)
      ++report.totals.heads;
    if (item.type != frame_item::kind::message)
      return;
    // `n` in the body is the message's number. The search pattern starts with
    // `{` for speed, because that character is rare.
    const auto number = number_after(item.text, R"({"n")");
    if (number >= sent_.size())
      return;
    const auto& message = sent_[number];
    const auto& speaker = context_.plan.speakers[message.speaker];
    if (speaker.connection == listener.number)
      return; // whether a sender gets its own message depends on the server
    context_.count_delivery(message.due, clock::now());
    if (context_.options.marks)
      mark(listener.number, speaker.conversation,
           number_after(item.text, R"("seq")"));
  }

  /// Sends a delivery receipt, as real clients do.
  void mark(std::size_t connection, std::size_t conversation,
            std::uint64_t seq) {
    auto& waiting = marking_[connection];
    if (waiting == marks_max)
      return;
    ++waiting;
    context_.client_pool[connection].ask(
      "mark.delivered",
      conv_field(conversation) + R"(,"seq":)" + std::to_string(seq),
      [this, &waiting](const frame_item& item) {
        --waiting;
        if (item.type == frame_item::kind::failure)
          context_.count_error(item);
      });
  }

  void read_page(std::size_t conversation, std::uint64_t before) {
    auto fields
      = conv_field(conversation) + R"(,"limit":100,"linearizable":true)";
    if (before > 0)
      fields += R"(,"before":)" + std::to_string(before);
    const auto on_page = [this, conversation, before](const frame_item& item) {
      if (item.type == frame_item::kind::failure)
        return context_.loop.at(
          clock::now() + pause_after_rejection,
          [this, conversation, before] { read_page(conversation, before); });
      // Continue with older history until seq 1, the start of the conversation.
      if (const auto next = found_->take(item.text); next > 1)
        read_page(conversation, next);
      else
        --unread_;
    };
    context_.client_pool[context_.plan.conversations[conversation].creator].ask(
      "msg.history", fields, on_page);
  }

  load_context& context_;
  std::vector<std::string> conv_; // ids, by conversation
  std::vector<std::uint64_t> head_;
  std::string padding_;
  /// Each idempotency key (`cid`) is this prefix plus the message number. The
  /// prefix is unique per run, because runs reuse direct conversations, and the
  /// node would drop a repeated key as a retry.
  std::string run_;
  std::vector<message> sent_;        // by number
  std::vector<std::size_t> marking_; // receipts in flight per connection
  std::uint64_t response_count_ = 0;
  std::string prepare_failure_;
  std::optional<tally> found_; // while reading back
  std::size_t unread_ = 0;     // conversations that are not read to the end
  bool sending_ = false;
};

/// The `history` scenario: each response triggers a request for another page,
/// at a random position in the conversation.
class errands {
public:
  /// `talking` has the ids of the conversations.
  errands(load_context& context, const talk& talking)
    : context_(context), talk_(talking) {}

  void start() {
    running_ = true;
    const auto connections = context_.client_pool.size();
    // Requests above this limit would only queue in the generator.
    const auto max = connections * limits::pages_in_flight_max;
    for (std::size_t i = 0; i < std::min(context_.options.window, max); ++i)
      ask_page(i % connections, clock::now());
  }

  void stop() { running_ = false; }
  [[nodiscard]] std::size_t pending() const { return waiting_; }

private:
  void ask_page(std::size_t connection, clock::time_point due) {
    const auto conversation
      = context_.plan.conversation_of_connection[connection];
    const auto before = 1 + below(talk_.head(conversation) + 1);
    ++waiting_;
    const auto on_response = [this, connection, due](const frame_item& item) {
      --waiting_;
      if (item.type == frame_item::kind::failure)
        context_.count_error(item);
      const auto now = clock::now();
      if (context_.measures(now))
        context_.report.errand.record_span(now - due);
      if (running_)
        ask_page(connection, now);
    };
    context_.client_pool[connection].ask("msg.history",
                                         talk_.conv_field(conversation)
                                           + R"(,"limit":50,"before":)"
                                           + std::to_string(before),
                                         on_response);
  }

  /// A random number from 0 to `bound - 1`.
  [[nodiscard]] std::size_t below(std::size_t bound) {
    return random_() % bound;
  }

  load_context& context_;
  const talk& talk_;
  std::mt19937 random_{1}; // fixed seed for reproducible runs
  std::size_t waiting_ = 0;
  bool running_ = false;
};

// -- phases of a load test ----------------------------------------------------

/// Waits and prints progress. Returns early if a connection is lost.
void pass_time(load_context& run, double seconds) {
  const auto end = clock::now() + span_of(seconds);
  while (clock::now() < end && run.client_pool.lost() == 0) {
    const auto next = std::min(end, clock::now() + progress::interval);
    (void)run.loop.run_until(next, [&] { return run.client_pool.lost() > 0; });
    std::cerr << "  " << run.client_pool.size() - run.client_pool.lost()
              << " connections, " << run.report.totals.acked
              << " messages acknowledged, " << run.report.totals.delivered
              << " delivered, " << run.report.errand.count()
              << " other requests";
    if (const auto& delivery = run.report.delivery; delivery.count() > 0)
      std::cerr << ", delivery p99 "
                << std::lround(delivery.latencies().at("p99_us") / 1000)
                << " ms";
    std::cerr << '\n';
  }
}

void warm_up(load_context& run) {
  pass_time(run, run.options.warm_up_seconds);
}

/// Repeatedly closes all connections and waits until all have reconnected.
/// Latency is measured from the close to the `hello` response.
void reconnect_all(load_context& run, double seconds) {
  for (const auto end = clock::now() + span_of(seconds); clock::now() < end;) {
    const auto began = clock::now();
    run.client_pool.open(
      run.loop, run.client_pool.size(), began + reconnect_max,
      [&] { run.report.errand.record_span(clock::now() - began); });
  }
}

/// Adds a sample to the timeline after each interval of the measurement.
void schedule_sample(load_context& run) {
  run.loop.at(clock::now() + sample_interval, [&run] {
    const auto now = clock::now();
    if (!run.measures(now))
      return;
    run.report.timeline.push_back(
      {std::chrono::duration<double>{now - run.from}.count(),
       run.report.recent_delivery.latencies(), usage_of(run.options.server)});
    run.report.recent_delivery = {};
    schedule_sample(run);
  });
}

/// Runs `work` for `--seconds`, and records CPU and memory usage.
void measure(load_context& run, void (*work)(load_context&, double seconds)) {
  auto& report = run.report;
  report.own.begin = own_usage();
  report.server.begin = usage_of(run.options.server);
  std::cerr << "  the measurement begins\n";
  run.from = clock::now();
  work(run, run.options.seconds);
  run.to = clock::now();
  std::cerr << "  the measurement ends\n";
  report.seconds = std::chrono::duration<double>{run.to - run.from}.count();
  report.server.end = usage_of(run.options.server);
  report.own.end = own_usage();
}

/// Waits until `is_quiet`, as long as the node keeps sending something, but at
/// most `setup_max`.
void drain(load_context& run, const std::function<bool()>& is_quiet) {
  const auto deadline = clock::now() + setup_max;
  for (;;) {
    const auto frames = run.client_pool.frames();
    const auto until = std::min(deadline, clock::now() + silence_max);
    if (run.loop.run_until(until, is_quiet)
        || run.client_pool.frames() == frames)
      return;
  }
}

/// Sends messages until the conversation has `depth` of them.
void write_history(load_context& run, talk& talking) {
  const std::uint64_t depth = run.options.depth;
  talking.start();
  progress written{"messages written"};
  const auto full = run.loop.run_until(clock::now() + setup_max, [&] {
    const auto done = std::min(run.report.totals.acked, depth);
    written.show(done, depth);
    return done == depth || run.client_pool.lost() > 0;
  });
  talking.stop();
  if (!full || run.client_pool.lost() > 0)
    throw std::runtime_error{
      "timed out filling the test conversation with messages"};
  drain(run, [&talking] { return talking.quiet(); });
}

void talk_and_listen(load_context& run) {
  talk talking{run};
  errands running{run, talking};
  talking.prepare(clock::now() + setup_max);
  const auto history = run.options.workload == scenario::history;
  if (history && run.options.conv.empty())
    write_history(run, talking);
  if (history)
    running.start();
  else
    talking.start();
  warm_up(run);
  measure(run, pass_time);
  talking.stop();
  running.stop();
  drain(run, [&] { return talking.quiet() && running.pending() == 0; });
  run.report.totals.pending = talking.pending() + running.pending();
  if (run.options.read_back)
    run.report.found = talking.read_back(clock::now() + setup_max);
}

void run_day(load_context& run, const std::string& prefix) {
  busy_day day{run, prefix};
  if (run.options.scripted)
    return day.follow_input();
  run.report.connections.begin = usage_of(run.options.server);
  day.connect_all();
  run.report.connections.end = usage_of(run.options.server);
  day.start();
  pass_time(run, habits::typing_seconds / run.options.speed);
  warm_up(run);
  schedule_sample(run);
  measure(run, pass_time);
  day.stop();
  drain(run, [&day] { return day.is_quiet(); });
  day.count_losses();
}

void run_plan(load_context& run, const std::string& prefix) {
  const auto& options = run.options;
  run.accounts = options.key.empty()
                   ? make_accounts(run.target, prefix, options.users, setup_max)
                   : make_accounts_with_key(run, prefix);
  run.report.connections.begin = usage_of(options.server);
  run.client_pool.add(run.accounts, run.plan.user_of_connection);
  progress meter{"connections"};
  std::size_t ready = 0;
  run.client_pool.open(run.loop, opening_max, clock::now() + setup_max,
                       [&] { meter.show(++ready, run.client_pool.size()); });
  if (options.workload == scenario::idle)
    warm_up(run);
  run.report.connections.end = usage_of(options.server);
  if (options.workload == scenario::idle)
    measure(run, pass_time);
  else if (options.workload == scenario::storm)
    measure(run, reconnect_all);
  else
    talk_and_listen(run);
}

} // namespace

load_report run_load(const load_options& options) {
  load_context run{options};
  run.report.options = options;
  for (std::size_t i = 1; i < options.urls.size(); ++i)
    run.loop.add_target(parse_target(options.urls[i]).value());
  // Use a random prefix, because accounts from earlier runs may still exist.
  const auto prefix = options.user_prefix.empty()
                        ? "load-" + std::to_string(std::random_device{}())
                        : options.user_prefix;
  if (options.workload == scenario::day)
    run_day(run, prefix);
  else
    run_plan(run, prefix);
  run.report.totals.connections_lost = run.client_pool.lost();
  if (run.client_pool.lost() > 0)
    std::cerr << "  a connection was lost: " << run.client_pool.failure()
              << '\n';
  return run.report;
}

} // namespace caucus::cli
