// Reads pages of the event feed, and lets readers wait for the next event.
#pragma once

#include "actors/runtime/task.hpp"
#include "actors/services/leader_table.hpp"
#include "actors/services/services.hpp"

#include <map>
#include <string_view>

namespace caucus {

/// The part of the router that answers `event.list`. A waiting reader costs
/// nothing until something happens in the cluster. While readers wait, this
/// node subscribes to the feed's channels, and its relays tell the router.
class feed_readers : actor_scoped {
public:
  /// The arguments must outlive this object.
  feed_readers(router_actor::pointer self, node_services& services,
               const leader_table& leaders)
    : self_(self), services_(services), leaders_(leaders) {}

  /// Fails with errc::overloaded beyond the key's share of
  /// limits::feed_readers.
  caf::result<frame::reply> read(const list_events& query);
  /// A relay has seen this frame.
  void on_event(const delivery& event);
  /// The feed may have an event that the readers have not seen.
  void note_event();

private:
  struct feed_job;
  using feed_job_ptr = std::shared_ptr<feed_job>;

  bool has_room_for(const user_id& user);
  void add_waiting_reader(const feed_job_ptr& job);
  void subscribe(std::string_view channel);
  void unsubscribe_when_unused(std::string_view channel);
  task<> verify_and_read(feed_job_ptr job);
  task<> read_feeds(feed_job_ptr job);
  void finish_feeds(const feed_job_ptr& job);
  void answer_reader(feed_job_ptr job);
  void wake_readers();

  router_actor::pointer self_;
  node_services& services_;
  const leader_table& leaders_;
  std::vector<feed_job_ptr> waiting_; // those that may wait for events
  std::uint64_t events_ = 0;          // events noted while readers waited
  /// The channels subscribed to, and whether a reader has come for them lately.
  std::map<std::string_view, bool> channels_;
  mono_ms next_wake_ = 0;
  bool wake_planned_ = false;
  bool retry_planned_ = false;
};

} // namespace caucus
