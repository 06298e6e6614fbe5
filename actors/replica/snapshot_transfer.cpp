// Copies a shard's tables from one node to another.
#include "actors/replica/snapshot_transfer.hpp"

#include "actors/messages/type_ids.hpp"
#include "actors/replica/snapshot_pull.hpp"
#include "actors/runtime/actor_clock.hpp"
#include "actors/runtime/blocking.hpp"
#include "model/limits.hpp"
#include "storage/format/checksum.hpp"

#include <algorithm>
#include <deque>
#include <optional>
#include <string>
#include <utility>

namespace caucus {

namespace {

class snapshot_source_state {
public:
  static inline const char* name = "snapshot_source";

  snapshot_source_state(snapshot_source_actor::pointer self,
                        storage::snapshot_store* store)
    : self_(self), store_(store) {}

  snapshot_source_actor::behavior_type make_behavior() {
    self_->delayed_send(self_, limits::snapshot_tick, caf::tick_atom_v);
    return {
      [this](const snapshot_chunk_request& request) { return read(request); },
      [this](caf::tick_atom) {
        store_->expire(mono_now(self_));
        self_->delayed_send(self_, limits::snapshot_tick, caf::tick_atom_v);
      }};
  }

private:
  snapshot_chunk read(const snapshot_chunk_request& request) {
    snapshot_chunk result;
    storage::chunk_rows found;
    result.gone = !store_->read(request.shard, request.index, request.after,
                                mono_now(self_), found);
    result.crc = storage::crc32c(found.rows);
    result.rows = std::move(found.rows);
    result.last = std::move(found.last);
    result.complete = found.complete;
    return result;
  }

  snapshot_source_actor::pointer self_;
  storage::snapshot_store* store_;
};

class snapshot_fetch_state {
public:
  static inline const char* name = "snapshot_fetch";

  snapshot_fetch_state(snapshot_fetch_actor::pointer self,
                       const link_table& links, const node_status& status,
                       storage::snapshot_store* store, fatal_handler fatal,
                       std::size_t bytes_per_second)
    : self_(self), links_(links), status_(status), store_(store),
      fatal_(std::move(fatal)), pace_(bytes_per_second) {}

  snapshot_fetch_actor::behavior_type make_behavior() {
    tick();
    return {[this](const fetch_snapshot& request) { return accept(request); },
            [this](caf::tick_atom) { tick(); }};
  }

private:
  struct job {
    fetch_snapshot request;
    caf::typed_response_promise<void> response;
  };

  caf::result<void> accept(const fetch_snapshot& request) {
    const auto same_shard
      = [&](const job& one) { return one.request.shard == request.shard; };
    if (dead_ || std::ranges::any_of(jobs_, same_shard))
      return caf::make_error(errc::unavailable);
    if (store_->staged(request.shard) == request.meta)
      return caf::unit;
    auto response = self_->make_response_promise<void>();
    jobs_.push_back({request, response});
    if (jobs_.size() == 1)
      begin();
    return response;
  }

  void begin() {
    const auto& request = jobs_.front().request;
    store_->begin(request.shard, request.meta);
    pull_.emplace(request, mono_now(self_));
    asked_ = 0;
    ask_at_ = 0;
    ask_when_due();
  }

  // -- fetching snapshot chunks -----------------------------------------------

  void ask_when_due() {
    if (!pull_ || asked_ != 0)
      return;
    const auto now = mono_now(self_);
    const auto due = std::max(ask_at_, pace_.due());
    if (due > now)
      timer_.arm(self_, due);
    else if (pull_->stalled(now))
      end(errc::unavailable);
    else
      ask();
  }

  void ask() {
    asked_ = ++last_number_;
    const auto link = links_.find(node_of(pull_->fetch().from));
    if (!link || status_.space_level != disk_space_level::enough)
      return failed(asked_);
    self_->request(link, limits::snapshot_chunk_timeout, pull_->request())
      .then([this, number = asked_](
              const snapshot_chunk& chunk) { handle_response(number, chunk); },
            [this, number = asked_](const caf::error&) { failed(number); });
  }

  void handle_response(std::uint64_t number, const snapshot_chunk& chunk) {
    if (number != asked_ || dead_)
      return;
    const auto now = mono_now(self_);
    pace_.spend(chunk.rows.size(), now);
    switch (pull_->take(chunk, now)) {
      case snapshot_pull::verdict::damaged: return failed(number);
      case snapshot_pull::verdict::give_up: return end(errc::unavailable);
      case snapshot_pull::verdict::last: return stage(chunk, true);
      case snapshot_pull::verdict::good: break;
    }
    asked_ = 0;
    ask_when_due(); // the next chunk comes while this one is written
    stage(chunk, false);
  }

  void failed(std::uint64_t number) {
    if (number != asked_)
      return;
    asked_ = 0;
    ask_at_ = mono_now(self_) + in_ms(limits::snapshot_retry);
    ask_when_due();
  }

  void stage(const snapshot_chunk& chunk, bool last) {
    const auto shard = pull_->fetch().shard;
    auto how = storage::snapshot_store::staging::good;
    if (auto status = store_->stage(shard, chunk.rows, how); !status)
      return die(status.error());
    if (how != storage::snapshot_store::staging::good)
      return end(errc::unavailable);
    if (!last)
      return;
    if (auto status = store_->complete(shard); !status)
      return die(status.error());
    end(store_->staged(shard) ? errc::none : errc::unavailable);
  }

  void end(errc how) {
    auto done = std::move(jobs_.front());
    jobs_.pop_front();
    if (how == errc::none) {
      done.response.deliver();
    } else {
      store_->give_up(done.request.shard);
      done.response.deliver(caf::make_error(how));
    }
    pull_.reset();
    asked_ = 0;
    if (!jobs_.empty())
      begin();
  }

  // -- timers -----------------------------------------------------------------

  void tick() {
    const auto now = mono_now(self_);
    timer_.ticked(now);
    if (dead_)
      return;
    if (now >= sweep_at_) {
      sweep_at_ = now + in_ms(limits::snapshot_tick);
      if (auto status = store_->sweep(); !status)
        return die(status.error());
    }
    ask_when_due();
    timer_.arm(self_, sweep_at_);
  }

  void die(const storage::io_error& why) {
    dead_ = true;
    fatal_("msg=snapshot_write_failed error=\"" + why.message + "\"",
           why.damaged);
  }

  snapshot_fetch_actor::pointer self_;
  const link_table& links_;
  const node_status& status_;
  storage::snapshot_store* store_;
  fatal_handler fatal_;
  std::deque<job> jobs_; // the first job is in progress
  std::optional<snapshot_pull> pull_;
  byte_pace pace_;
  /// Id of the in-flight request, or 0. Responses to other requests are
  /// ignored.
  std::uint64_t asked_ = 0;
  std::uint64_t last_number_ = 0;
  mono_ms ask_at_ = 0;
  mono_ms sweep_at_ = 0;
  tick_timer timer_;
  bool dead_ = false;
};

} // namespace

snapshot_source_actor spawn_snapshot_source(caf::actor_system& system,
                                            storage::snapshot_store* store) {
  return spawn_blocking<
    snapshot_source_actor::stateful_impl<snapshot_source_state>>(system, store);
}

snapshot_fetch_actor
spawn_snapshot_fetch(caf::actor_system& system, const link_table& links,
                     const node_status& status, storage::snapshot_store* store,
                     fatal_handler fatal, std::size_t bytes_per_second) {
  return spawn_blocking<
    snapshot_fetch_actor::stateful_impl<snapshot_fetch_state>>(
    system, links, status, store, std::move(fatal), bytes_per_second);
}

} // namespace caucus
