// The room benchmark: many clients join one room, and some of them send
// messages. The workload is the same for every server.
#include "bench/load/room.hpp"

#include <algorithm>
#include <stdexcept>

namespace caucus::bench {

namespace {

using clock = cli::loop::clock;
using std::chrono::seconds;

/// Several senders, so that per-connection rate limits do not cap throughput.
constexpr std::size_t speakers_max = 16;
constexpr std::size_t opening_max = 64;
constexpr auto joining_max = seconds{60};
constexpr auto ending_max = seconds{5};
constexpr auto warm_up = std::chrono::milliseconds{500};
constexpr std::size_t padding_bytes = 74; // a body of 100 bytes in JSON

class room final : public room_events {
public:
  room(dialect& speech, const cli::target& where, const room_options& options)
    : speech_(speech), options_(options), loop_(where, speech.how()) {}

  room_report run() {
    const auto began = clock::now();
    open_all();
    report_.joining_seconds
      = std::chrono::duration<double>{clock::now() - began}.count();
    speak();
    pass(warm_up);
    measure();
    (void)loop_.run_until(clock::now() + ending_max, [this] {
      return waiting_ == 0 || !failure_.empty();
    });
    fail_if_broken();
    for (const auto& each : sent_)
      report_.missing += each.missing;
    return std::move(report_);
  }

  void send(std::size_t connection, std::string words) override {
    guests_[connection]->connection->send(std::move(words));
  }
  void on_joined() override { ++joined_; }

  void on_message(std::size_t connection, std::uint64_t number) override {
    if (number >= sent_.size())
      return fail("received a message that was never sent");
    auto& message = sent_[number];
    if (message.speaker == connection)
      return; // only some servers echo a message to its sender
    if (message.missing == 0)
      return fail("received a duplicate message");
    const auto now = clock::now();
    const auto measured = counts(message.due);
    if (counts(now))
      ++report_.deliveries;
    if (measured)
      report_.delivery.record_span(now - message.due);
    if (--message.missing > 0)
      return;
    --waiting_;
    if (counts(now))
      ++report_.messages;
    if (measured)
      report_.last.record_span(now - message.due);
    if (speaking_ && options_.rate == 0)
      speak(now);
  }

  void on_acknowledged(std::uint64_t number) override {
    if (number < sent_.size() && counts(sent_[number].due))
      report_.ack.record_span(clock::now() - sent_[number].due);
  }
  void on_error(std::string_view words) override {
    fail("rejected: " + std::string{words.substr(0, 300)});
  }

private:
  struct guest final : cli::connection_owner {
    guest(room& in, std::size_t number) : in(in), number(number) {}
    void on_open() override { in.speech_.open(number, in); }
    void on_frame(std::string_view frame) override {
      in.speech_.read(number, frame, in);
    }
    void on_closed(const cli::closing& how) override {
      in.fail("a connection closed: " + how.why);
    }

    room& in;
    std::size_t number;
    std::shared_ptr<cli::lean_connection> connection;
  };
  struct message {
    clock::time_point due;
    std::uint32_t speaker;
    std::uint32_t missing; // recipients still waiting for the message
  };

  void open_all() {
    for (std::size_t i = 0; i < options_.connections; ++i)
      guests_.push_back(std::make_unique<guest>(*this, i));
    std::size_t opened = 0;
    std::size_t wanted = guests_.size();
    const auto all = [&] {
      while (opened < guests_.size() && opened - joined_ < opening_max) {
        auto& next = *guests_[opened++];
        next.connection = loop_.open(next);
      }
      return joined_ >= wanted || !failure_.empty();
    };
    const auto deadline = clock::now() + joining_max;
    auto ready = loop_.run_until(deadline, all);
    if (ready && failure_.empty() && speech_.gathered(*this)) {
      ++wanted;
      ready = loop_.run_until(deadline, all);
    }
    fail_if_broken();
    if (!ready)
      throw std::runtime_error{"only " + std::to_string(joined_) + " of "
                               + std::to_string(wanted)
                               + " connections joined in a minute"};
  }

  void speak() {
    if (options_.rate > 0)
      return loop_.pace(options_.rate, [this](clock::time_point due) {
        if (!speaking_)
          return cli::pace_step::end;
        speak(due);
        return cli::pace_step::next;
      });
    for (std::size_t i = 0; i < options_.window; ++i)
      speak(clock::now());
  }

  void speak(clock::time_point due) {
    const auto number = sent_.size();
    const auto speaker = number % std::min(speakers_max, guests_.size());
    sent_.push_back({due, static_cast<std::uint32_t>(speaker),
                     static_cast<std::uint32_t>(guests_.size() - 1)});
    ++waiting_;
    static const std::string padding(padding_bytes, 'x');
    send(speaker, speech_.message(number, padding));
  }

  void measure() {
    from_ = clock::now();
    const auto server = cli::usage_of(options_.server);
    const auto own = cli::own_usage();
    pass(std::chrono::duration_cast<clock::duration>(
      std::chrono::duration<double>{options_.seconds}));
    to_ = clock::now();
    speaking_ = false;
    report_.seconds = std::chrono::duration<double>{to_ - from_}.count();
    report_.server = cli::usage_of(options_.server);
    report_.server.cpu_seconds -= server.cpu_seconds;
    report_.generator = cli::own_usage();
    report_.generator.cpu_seconds -= own.cpu_seconds;
  }

  void pass(clock::duration span) {
    (void)loop_.run_until(clock::now() + span,
                          [this] { return !failure_.empty(); });
  }
  void fail(const std::string& why) {
    if (failure_.empty())
      failure_ = why;
  }
  void fail_if_broken() const {
    if (!failure_.empty())
      throw std::runtime_error{failure_};
  }
  [[nodiscard]] bool counts(clock::time_point when) const {
    return when >= from_ && when < to_;
  }

  dialect& speech_;
  const room_options& options_;
  cli::loop loop_;
  std::vector<std::unique_ptr<guest>> guests_;
  std::vector<message> sent_; // by number
  std::size_t joined_ = 0;
  std::size_t waiting_ = 0; // messages in flight
  bool speaking_ = true;
  clock::time_point from_ = clock::time_point::max();
  clock::time_point to_ = clock::time_point::max();
  std::string failure_;
  room_report report_;
};

} // namespace

room_report run_room(dialect& speech, const cli::target& where,
                     const room_options& options) {
  return room{speech, where, options}.run();
}

} // namespace caucus::bench
