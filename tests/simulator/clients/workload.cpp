// Draws a seed's mix of commands, runs it, and has the model check the result.
//
// The run must converge whenever faults have ended. Nothing is written then,
// because a new event would reveal a lost one and hide the bug. At the end,
// commands run again, which finds lost subscriptions and stuck actors.
#include "tests/simulator/clients/audit.hpp"
#include "tests/simulator/clients/commands.hpp"

#include <algorithm>
#include <optional>

namespace caucus::simulator {

namespace {

/// Commands also run for this long before and after the faults, when the model
/// allows no exceptions.
constexpr micros fault_free_time = 3 * second;
constexpr micros convergence_time_max = 60 * second;

class chat_workload final : public workload {
public:
  explicit chat_workload(world& cluster)
    : world_(cluster), random_(cluster.random()), all_(cluster) {
    // Leaving whole generators out reaches states that a uniform mix does not.
    for (const auto* table :
         {&modelled_commands, &other_commands, &http_requests})
      for (const auto& row : *table) {
        const auto factor = mix_.empty() ? 2 : random_.one_of({0, 1, 1, 4});
        mix_.insert(mix_.end(), row.weight * factor, &row);
      }
  }

  std::map<std::string, std::string> choose_settings() override {
    return {{"registration", "open"},
            {"directory", "all"},
            {"group-notifications", "all"},
            {"smtp-url", "smtps://mail.example"},
            {"mail-from", "chat@example.com"},
            {"logins-per-minute", "0"},
            {"commands-per-second", random_.percent(15) ? "40" : "2000"}};
  }

  void set_up(std::function<void()> done) override {
    check_command_coverage(world_);
    all_.set_up([this, done] {
      generate();
      world_.after(fault_free_time, done);
    });
  }

  void start(micros duration) override {
    started_ = world_.now();
    stopped_ = started_ + duration;
    world_.after(duration, [this] { is_generating_ = false; });
    mean_pause_ = duration / random_.between(400, 800);
  }

  void stop() override { begin_converging(); }

  std::string find_unconverged() override {
    if (audit_ && audit_->is_done())
      evaluate_audit();
    if (waiting_for_.empty())
      return {};
    const auto unfinished = all_.find_unfinished();
    if (!unfinished.empty() && world_.now() > deadline_ + 30 * second)
      world_.fail("long after the faults ended: " + unfinished);
    if (!audit_ && unfinished.empty() && world_.now() >= next_audit_)
      audit_.emplace(all_);
    return waiting_for_;
  }

  void race_with_fault() override {
    retired_.clear();
    for (int i = 0; i < 5; ++i)
      repeat_one_command(choose_conversation());
    if (random_.percent(70))
      change_statuses();
    if (random_.percent(50))
      for (auto& one : all_.devices)
        one.verify_events_until = world_.now() + second;
    const auto reconnect_percent = random_.one_of({0, 30, 100});
    for (auto& one : all_.devices)
      if (random_.percent(reconnect_percent))
        reconnect_soon(one);
  }

  void probe() override {
    has_probed_ = true;
    waiting_for_ = "commands run again";
    next_audit_ = deadline_ = never;
    retired_.clear();
    is_generating_ = true;
    generate();
    world_.after(fault_free_time, [this] { end_probe(); });
  }

  void finish() override { all_.finish(); }

  http_response serve(const outbound_request& request) override {
    return all_.serve(request);
  }

  /// Counts the distinct entries of commands that began while faults ran.
  [[nodiscard]] std::size_t acknowledged_writes() const override {
    std::set<std::string> ids;
    for (const auto& op : all_.record.operations)
      if (op.result["seq"] && op.began() >= started_ && op.began() < stopped_)
        ids.insert(op.result["id"].text());
    return ids.size();
  }

private:
  turn make_turn(device& self, const std::string& conv) {
    auto other = self.user;
    while (other == self.user)
      other = random_.pick(all_.record.users);
    return {all_, random_, self, other, conv, large_body_percent_};
  }

  std::string choose_conversation() {
    std::vector<std::string> convs;
    for (const auto& [conv, plan] : all_.record.conversations)
      if (!retired_.contains(conv))
        convs.insert(convs.end(), conv.starts_with("a:") ? 4 : 1, conv);
    return random_.pick(convs);
  }

  /// Runs actions in clusters on one conversation, so that they race.
  void generate() {
    if (!is_generating_)
      return;
    last_conv_ = choose_conversation();
    const auto count = random_.one_of({1, 1, 2, 5});
    for (int i = 0; i < count; ++i)
      world_.after(random_.between(0, 5 * millisecond),
                   [this, conv = last_conv_] { act(conv); });
    world_.after(random_.between(0, 2 * count * mean_pause_),
                 [this] { generate(); });
  }

  /// Sends without waiting for responses, while a leader or a link changes.
  void send_steadily() {
    auto& self = random_.pick(all_.devices);
    const auto conv
      = self.conversations.contains(last_conv_) ? last_conv_ : all_.lobby;
    const auto gap = random_.one_of({1, 5, 20, 150}) * millisecond;
    for (int i = 0; i < 12; ++i)
      world_.after(i * gap, [this, &self, conv] {
        auto now = make_turn(self, conv);
        if (is_generating_ && self.is_ready())
          send_message(now);
      });
  }

  /// In a mix, the repair of one kind of command hides the loss of another.
  void repeat_one_command(const std::string& conv) {
    std::vector<device*> members;
    for (auto& one : all_.devices)
      if (one.conversations.contains(conv))
        members.push_back(&one);
    if (members.empty())
      return;
    if (random_.percent(50))
      members = {random_.pick(members)};
    // A send, or else any command in proportion to its weight.
    const auto* row = &modelled_commands.front();
    if (random_.percent(60))
      do
        row = &random_.pick(modelled_commands);
      while (!random_.percent(row->weight));
    const auto duration = random_.one_of({200, 400, 800}) * millisecond;
    for (int i = 0; i < 16; ++i)
      world_.after(random_.between(0, duration),
                   [this, row, conv, self = random_.pick(members)] {
                     auto now = make_turn(*self, conv);
                     now.op = random_.pick(row->commands);
                     if (self->is_ready())
                       row->generate(now);
                   });
    // These reads must not go back in time, and they repair no cache.
    for (auto left = random_.one_of({0, 16}); left > 0; --left)
      world_.after(random_.between(0, duration),
                   [conv, self = random_.pick(members)] {
                     self->call("msg.history", {{"conv", conv}, {"limit", 1}});
                   });
  }

  void reconnect_soon(device& one) {
    world_.after(random_.between(0, 300 * millisecond), [&one] {
      one.go_offline();
      one.go_online();
    });
  }

  void change_statuses() {
    const auto spread = random_.one_of({5, 50, 200}) * millisecond;
    for (auto& one : all_.devices)
      world_.after(random_.between(0, spread), [this, &one] {
        if (one.is_ready())
          one.call_once("presence.set",
                        {{"status", random_.one_of({"online", "away"})}});
      });
  }

  void react_to(const fault& begun) override {
    if (!is_generating_)
      return;
    // Later commands hide most of what an earlier fault loses.
    const bool is_last = world_.now() > stopped_ - second;
    if (is_last || random_.percent(60))
      send_steadily();
    if (is_last || random_.percent(20))
      change_statuses();
    if (random_.percent(is_last ? 70 : 20))
      reconnect_soon(random_.pick(all_.devices));
    // An event that this fault loses must often be its conversation's last.
    if (last_conv_ != all_.lobby && random_.percent(50)
        && retired_.size() < all_.record.conversations.size() / 2)
      retired_.insert(last_conv_);
    // Revokes a token just when its connection's node may miss that.
    for (const auto& link : all_.record.connections)
      if (link.closed == never && link.login->user != backend_user
          && link.node == begun.nodes.front()
          && random_.percent(
            begun.kind == fault_kind::pause ? 50 : revocation_percent_))
        all_.log_out(*link.login, false);
  }

  void act(const std::string& conv) {
    constexpr std::size_t backlog_max = 40;
    for (int tries = 0; tries < 8; ++tries) {
      auto& self = random_.pick(all_.devices);
      if (!self.wants_connection() || self.backlog() > backlog_max
          || (!self.conversations.contains(conv) && random_.percent(85)))
        continue;
      const auto& row = *random_.pick(mix_);
      auto now = make_turn(self, conv);
      if (!row.commands.empty())
        now.op = random_.pick(row.commands);
      return row.generate(now);
    }
  }

  void begin_converging() {
    is_generating_ = false;
    waiting_for_ = "the final state has not been read";
    audit_pause_ = second;
    next_audit_ = world_.now() + 4 * second; // outlasts the generators' timers
    deadline_ = world_.now() + convergence_time_max;
  }

  void evaluate_audit() {
    const bool is_late = world_.now() > deadline_;
    waiting_for_ = audit_->failure;
    try {
      if (waiting_for_.empty()) {
        const model facts{all_.record, audit_->state, world_};
        waiting_for_ = find_divergence(facts, all_.devices);
        if (is_late || (waiting_for_.empty() && has_probed_))
          check_history(facts);
      }
    } catch (const violation& found) {
      world_.fail(found.what);
    }
    audit_.reset();
    next_audit_ = world_.now() + audit_pause_;
    audit_pause_ += second;
    if (!waiting_for_.empty() && is_late)
      world_.fail("no convergence: " + waiting_for_);
    world_.trace(waiting_for_.empty() ? "converged"
                                      : "waiting: " + waiting_for_);
  }

  void end_probe() {
    std::set<std::string> written;
    for (auto& one : all_.devices) {
      // Closing the active devices makes the deferred pushes due.
      if (one.is_active || random_.percent(15)) {
        one.go_offline();
        continue;
      }
      one.call("presence.set",
               {{"status", random_.one_of({"online", "away"})}});
      for (const auto& [conv, cache] : one.conversations)
        if (random_.percent(40) && written.insert(conv).second) {
          // The later messages race with the pushes of the earlier ones.
          for (auto time = random_.between(0, 3 * second);
               auto gap : {50, 400, 0}) {
            world_.after(time, [now = make_turn(one, conv)]() mutable {
              send_message(now);
            });
            time += random_.between(0, gap * millisecond);
          }
        }
    }
    begin_converging();
  }

  world& world_;
  random_source& random_;
  population all_;
  std::vector<const generator*> mix_; // each as often as its weight
  const std::size_t large_body_percent_ = random_.one_of({0, 0, 3, 40});
  const std::size_t revocation_percent_ = random_.one_of({0, 5, 25});
  micros mean_pause_ = 25 * millisecond;
  micros started_ = never;
  micros stopped_ = never;
  std::string last_conv_;
  std::set<std::string> retired_;
  std::optional<audit> audit_;
  std::string waiting_for_;
  micros next_audit_ = 0;
  micros audit_pause_ = 0;
  micros deadline_ = never;
  bool is_generating_ = true;
  bool has_probed_ = false;
};

} // namespace

std::unique_ptr<workload> make_workload(world& cluster) {
  return std::make_unique<chat_workload>(cluster);
}

} // namespace caucus::simulator
