// The node's only source of message ids.
#include "actors/sequencer/sequencer.hpp"

#include "actors/runtime/actor_clock.hpp"
#include "actors/runtime/blocking.hpp"
#include "actors/sequencer/sequencer_logic.hpp"
#include "model/limits.hpp"
#include "support/invariant.hpp"
#include "support/text.hpp"

namespace caucus {

namespace {

class high_water_mark_writer_state {
public:
  static inline const char* name = "horizon_keeper";

  high_water_mark_writer_state(high_water_mark_writer_actor::pointer self,
                               storage::node_store* store, fatal_handler fatal,
                               std::shared_ptr<disk_stats> stats,
                               std::function<bool()> is_alone)
    : self_(self), store_(store), fatal_(std::move(fatal)),
      stats_(std::move(stats)), is_alone_(std::move(is_alone)) {}

  high_water_mark_writer_actor::behavior_type make_behavior() {
    return {
      [this](std::int64_t high_water_mark_ms) -> caf::result<std::int64_t> {
        const disk_batch pending{*stats_, self_};
        const auto key = fact_sequencer_high_water_mark;
        const auto value = std::to_string(high_water_mark_ms);
        const auto status = is_alone_() ? store_->put_unsynced(key, value)
                                        : store_->put(key, value);
        if (status)
          return high_water_mark_ms;
        fatal_("msg=horizon_write_failed error=\"" + status.error().message
                 + "\"",
               status.error().damaged);
        return caf::make_error(errc::internal);
      }};
  }

private:
  high_water_mark_writer_actor::pointer self_;
  storage::node_store* store_;
  fatal_handler fatal_;
  std::shared_ptr<disk_stats> stats_;
  std::function<bool()> is_alone_;
};

/// Allocates (leases) message ids immediately while their timestamps are below
/// a limit stored on disk, the high-water mark. After an idle period, a lease
/// waits for one disk write. After a restart, leases wait until the clock has
/// passed the previous run's high-water mark.
class sequencer_state {
public:
  static inline const char* name = "sequencer";

  sequencer_state(sequencer_actor::pointer self, sequencer_deps deps)
    : self_(self), deps_(std::move(deps)),
      logic_(deps_.node, deps_.high_water_mark_ms) {}

  sequencer_actor::behavior_type make_behavior() {
    raise_high_water_mark(); // ahead of the first lease
    return {[this](const lease_ids& request) { return lease(request); },
            [this](caf::tick_atom) {
              timer_armed_ = false;
              retry(deps_.now());
            }};
  }

private:
  struct waiting {
    lease_ids request;
    caf::typed_response_promise<id_lease> promise;
  };

  caf::result<id_lease> lease(const lease_ids& request) {
    const auto got = logic_.lease(deps_.now(), request.count, request.floor);
    raise_high_water_mark();
    if (got) {
      check_clock(got->first);
      return *got;
    }
    if (waiting_.size() >= limits::shard_pending_max)
      return caf::make_error(errc::unavailable);
    auto promise = self_->make_response_promise<id_lease>();
    waiting_.push_back({request, promise});
    arm_timer();
    return promise;
  }

  void retry(unix_ms now) {
    for (auto& [request, promise] : std::exchange(waiting_, {})) {
      if (auto got = logic_.lease(now, request.count, request.floor))
        promise.deliver(*got);
      else
        waiting_.push_back({request, std::move(promise)});
    }
    if (waiting_.empty())
      return;
    raise_high_water_mark();
    arm_timer();
  }

  /// Warns if the clock is behind the timestamps in message ids. Ids never
  /// decrease, so they stay ahead after a fast clock is corrected. Message
  /// timestamps follow the clock.
  void check_clock(message_id given) {
    const auto ahead = snowflake::time_of(given) - deps_.now();
    const auto now = mono_now(self_);
    if (ahead <= snowflake::time_error_max
        || (warned_at_
            && now - *warned_at_ < in_ms(limits::clock_warning_interval)))
      return;
    warned_at_ = now;
    deps_.events->add(
      log_level::warning, "clock_behind_ids", {},
      "this node's clock is " + std::to_string(ahead / 1000)
        + " s behind its latest message ids: either the clock was set back, or "
          "another node's clock is ahead. Message timestamps come from this "
          "clock. Compare the nodes' clocks (timedatectl) and synchronise them "
          "with NTP; if they are already correct, no action is needed");
  }

  void arm_timer() {
    const auto wait = logic_.hold(deps_.now());
    if (wait == 0 || std::exchange(timer_armed_, true))
      return;
    self_->delayed_send(self_, std::chrono::milliseconds{wait},
                        caf::tick_atom_v);
  }

  void raise_high_water_mark() {
    if (extending_)
      return;
    const auto due = logic_.high_water_mark_due(deps_.now());
    if (!due)
      return;
    extending_ = true;
    self_->request(deps_.mark_writer, caf::infinite, std::int64_t{*due})
      .then(
        [this](std::int64_t high_water_mark_ms) {
          check_invariant(extending_,
                          "only one high-water mark write may be in flight");
          extending_ = false;
          logic_.high_water_mark_persisted(high_water_mark_ms);
          // Id timestamps must stay below the stored high-water mark, but the
          // clock may have passed it during a slow disk sync. Storing a new
          // mark could be just as slow and starve the waiting requests, so give
          // them slightly older ids.
          retry(std::min(deps_.now(), high_water_mark_ms - 1));
        },
        [this](const caf::error&) {
          extending_ = false;
          for (auto& [request, promise] : std::exchange(waiting_, {}))
            promise.deliver(caf::make_error(errc::unavailable));
        });
  }

  sequencer_actor::pointer self_;
  sequencer_deps deps_;
  sequencer_logic logic_;
  bool extending_ = false;
  bool timer_armed_ = false;
  /// When the operator was last warned that the clock is behind the timestamps
  /// in message ids.
  std::optional<mono_ms> warned_at_;
  std::vector<waiting> waiting_;
};

} // namespace

high_water_mark_writer_actor spawn_high_water_mark_writer(
  caf::actor_system& system, storage::node_store* store, fatal_handler fatal,
  std::shared_ptr<disk_stats> stats, std::function<bool()> is_alone) {
  return spawn_blocking<
    high_water_mark_writer_actor::stateful_impl<high_water_mark_writer_state>>(
    system, store, std::move(fatal), std::move(stats), std::move(is_alone));
}

sequencer_actor spawn_sequencer(caf::actor_system& system,
                                sequencer_deps deps) {
  return system.spawn<sequencer_actor::stateful_impl<sequencer_state>>(
    std::move(deps));
}

std::optional<unix_ms> load_high_water_mark(storage::node_store& store) {
  const auto text = store.get(fact_sequencer_high_water_mark);
  if (!text)
    return 0;
  const auto found = parse_number<unix_ms>(*text);
  return found && *found >= 0 ? found : std::nullopt;
}

} // namespace caucus
