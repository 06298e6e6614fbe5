// Adds new messages to the search index in the background.
#include "actors/search/indexer.hpp"

#include "actors/runtime/actor_clock.hpp"
#include "actors/runtime/blocking.hpp"
#include "model/limits/search.hpp"
#include "storage/rocks/rocks_handles.hpp"

namespace caucus {

namespace {

class indexer_state {
public:
  static inline const char* name = "indexer";
  static constexpr auto activity = activities::search_index;

  indexer_state(indexer_actor::pointer self, services_ptr services,
                search::node_index* index)
    : self_(self), services_(std::move(services)), index_(index) {}

  indexer_actor::behavior_type make_behavior() {
    self_->send(self_, caf::tick_atom_v);
    return {[this](caf::tick_atom) { tick(); }};
  }

private:
  void tick() {
    if (const auto now = mono_now(self_); now >= next_round_) {
      index_->begin_round(rounds_++ % limits::index_deferred_rounds != 0);
      next_round_ = now + in_ms(limits::index_interval);
    }
    bool has_worked = true;
    // The corruption record has any error, and the shard's index is retried.
    (void)storage::try_reads([&] { has_worked = index_->step(); });
    for (std::uint16_t i = 0; i < limits::shard_count; ++i)
      services_->metrics.backlogs.search.update(
        shard_id{i}, index_->is_behind(shard_id{i}), services_->now());
    // The pause after a step lets a waiting search get the index's lock.
    const std::chrono::milliseconds pause{
      has_worked ? 1 : next_round_ - mono_now(self_)};
    self_->delayed_send(self_, pause, caf::tick_atom_v);
  }

  indexer_actor::pointer self_;
  services_ptr services_;
  search::node_index* index_;
  mono_ms next_round_ = 0;
  unsigned rounds_ = 0;
};

} // namespace

indexer_actor spawn_indexer(caf::actor_system& system, services_ptr services,
                            search::node_index* index) {
  return spawn_blocking<indexer_actor::stateful_impl<indexer_state>>(
    system, std::move(services), index);
}

} // namespace caucus
