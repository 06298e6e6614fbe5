// Fake actors for tests of the actors that talk to them.
#pragma once

#include "actors/event_frames.hpp"
#include "actors/services.hpp"
#include "actors/type_ids.hpp"
#include "no_members.hpp"
#include "support/fake_disk.hpp"

#include <algorithm>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace caucus::test {

using disk_ptr = std::shared_ptr<fake_disk>;

/// Controls the fake reader and stores what it was asked.
struct reader_script {
  /// Returns the row of `read_sync` for a link, or nothing if it is unchanged.
  std::function<std::optional<frame::sync_row>(const conversation_link&)> sync;
  /// Answers `read_history`. If unset, the answer is an empty page.
  std::function<caf::result<frame::reply>(const read_history&)> history;
  /// The most rows in one answer to `read_summaries`.
  std::size_t summaries_max = 1000;
  /// By user: the presence actor that has asked for the user's conversations.
  std::map<user_id, caf::actor_addr> askers;
};

/// A reader over a fake disk.
class fake_reader_state {
public:
  static inline const char* name = "fake_reader";

  fake_reader_state(reader_actor::pointer self, disk_ptr disk,
                    std::shared_ptr<reader_script> script)
    : self_(self), disk_(std::move(disk)), script_(std::move(script)) {}

  reader_actor::behavior_type make_behavior() {
    return {
      [this](const read_conversation& query) { return conversation(query); },
      [this](const read_history& query) -> caf::result<frame::reply> {
        if (script_->history)
          return script_->history(query);
        return frame::reply{frame::history_page{query.request.conv, {}, false}};
      },
      [this](const read_links& query) { return links(query); },
      [this](const read_summaries& query) {
        std::vector<frame::conv_summary> rows;
        for (const auto& link : query.links)
          if (rows.size() < script_->summaries_max)
            rows.emplace_back().conv.conv = link.conv;
        return rows;
      },
      [this](const read_sync& query) { return sync(query); },
      [this](const read_users& query) { return users(query); },
      [this](const read_credentials& query)
        -> caf::result<storage::credentials_row> {
        const auto i = disk_->credentials.find(query.user);
        if (i == disk_->credentials.end())
          return caf::make_error(errc::user_not_found);
        return i->second;
      },
      no_check,
      [this](const read_members& query) { return members(query); },
      [](const read_feed&) { return feed_part{}; },
      [](const read_outbox&) { return std::vector<outbox_row>{}; },
      [](const read_log&) { return std::vector<log_entry>{}; },
      [this](const read_online& query) { return online(query); },
      [this](const read_user_page& query) { return user_page(query); },
      [this](const read_contacts& query) { return contacts(query); },
      [this](const read_watchers& query) {
        return std::vector<user_id>(disk_->watchers[query.user].begin(),
                                    disk_->watchers[query.user].end());
      },
      [](const read_cluster&) { return cluster_map{}; },
      [](const read_setting&) { return setting_value{}; },
      [](caf::flush_atom) {},
    };
  }

private:
  caf::result<conv_snapshot> conversation(const read_conversation& query) {
    ++disk_->conversation_reads;
    if (disk_->read_error != errc::none)
      return caf::make_error(disk_->read_error);
    const auto i = disk_->conversations.find(query.conv);
    return i == disk_->conversations.end() ? conv_snapshot{} : i->second;
  }

  std::vector<conversation_link> links(const read_links& query) {
    script_->askers[query.user] = self_->current_sender()->address();
    std::vector<conversation_link> found;
    const auto& all = disk_->links[query.user];
    for (const auto& conv : query.left_among)
      if (const auto i = all.find(conv.value());
          i != all.end() && i->second.gone)
        found.push_back(i->second);
    for (auto i = all.upper_bound(query.after);
         i != all.end() && found.size() < query.limit; ++i)
      if (!i->second.gone)
        found.push_back(i->second);
    return found;
  }

  sync_rows sync(const read_sync& query) {
    sync_rows out;
    if (script_->sync)
      for (const auto& link : query.links)
        if (auto row = script_->sync(link))
          out.rows.push_back(std::move(*row));
    return out;
  }

  std::vector<user_id> members(const read_members& query) {
    std::set<user_id> found;
    for (const auto& conv : query.convs)
      for (const auto& row : disk_->conversations[conv].members)
        found.insert(row.user);
    return {found.begin(), found.end()};
  }

  std::vector<user_id> online(const read_online& query) {
    std::vector<user_id> found;
    for (const auto& [user, row] : disk_->users)
      if (row.status != presence_status::offline
          && shard_of(user) == query.shard && user.value() > query.after
          && found.size() < query.limit)
        found.push_back(user);
    return found;
  }

  std::vector<user_row> user_page(const read_user_page& query) {
    std::vector<user_row> found;
    for (const auto& [user, row] : disk_->users)
      if (std::count(query.shards.begin(), query.shards.end(), shard_of(user))
            > 0
          && user.value() > query.after && found.size() < query.limit)
        found.push_back(row);
    return found;
  }

  std::vector<user_id> contacts(const read_contacts& query) {
    std::vector<user_id> found;
    const auto& all = disk_->contacts[query.user];
    for (auto i = all.upper_bound(user_id{query.after});
         i != all.end() && found.size() < query.limit; ++i)
      found.push_back(*i);
    return found;
  }

  std::vector<user_row> users(const read_users& query) {
    std::vector<user_row> rows;
    for (const auto& user : query.users)
      if (const auto i = disk_->users.find(user); i != disk_->users.end())
        rows.push_back(i->second);
    return rows;
  }

  reader_actor::pointer self_;
  disk_ptr disk_;
  std::shared_ptr<reader_script> script_;
};
using fake_reader_impl = reader_actor::stateful_impl<fake_reader_state>;

/// Controls the fake replica and stores what it was asked.
struct replica_script {
  /// Whether proposals wait for the next tick.
  bool hold = false;
  /// If set, every proposal fails with this error and changes nothing.
  errc error = errc::none;
  /// The number of `read_barrier` requests.
  int barriers = 0;
  /// The sender of the newest proposal.
  caf::strong_actor_ptr proposer;
};

/// A replica that commits at once, or at the next tick if `hold` is set.
class fake_replica_state {
public:
  static inline const char* name = "fake_replica";

  fake_replica_state(replica_actor::pointer self, disk_ptr disk,
                     std::shared_ptr<replica_script> script)
    : self_(self), disk_(std::move(disk)), script_(std::move(script)) {}

  replica_actor::behavior_type make_behavior() {
    return {
      [this](const propose& proposal) { return on_propose(proposal); },
      [this](const read_barrier&) { return on_barrier(); },
      caucus::test::no_mail,
      caucus::test::no_status,
      caucus::test::no_open,
      caucus::test::no_close,
      caucus::test::no_change,
      caucus::test::no_transfer,
      caucus::test::no_cut,
      [](const log_written&) {},
      [](const entries_applied&) {},
      [this](caf::tick_atom) { release(); },
    };
  }

private:
  caf::result<apply_result> on_propose(const propose& proposal) {
    script_->proposer = self_->current_sender();
    if (script_->error != errc::none)
      return caf::make_error(script_->error);
    auto decoded = decode_command(*proposal.command);
    if (!decoded)
      return caf::make_error(errc::internal);
    if (!script_->hold)
      return disk_->apply(*decoded);
    held_.emplace_back(std::move(*decoded),
                       self_->make_response_promise<apply_result>());
    return held_.back().second;
  }

  caf::result<apply_result> on_barrier() {
    ++script_->barriers;
    if (script_->error != errc::none)
      return caf::make_error(script_->error);
    if (!script_->hold)
      return apply_result{};
    barriers_.push_back(self_->make_response_promise<apply_result>());
    return barriers_.back();
  }

  void release() {
    for (auto& [request, to] : std::exchange(held_, {}))
      to.deliver(disk_->apply(request));
    for (auto& to : std::exchange(barriers_, {}))
      to.deliver(apply_result{});
  }

  replica_actor::pointer self_;
  disk_ptr disk_;
  std::shared_ptr<replica_script> script_;
  std::vector<std::pair<command, caf::typed_response_promise<apply_result>>>
    held_;
  std::vector<caf::typed_response_promise<apply_result>> barriers_;
};
using fake_replica_impl = replica_actor::stateful_impl<fake_replica_state>;

/// A sequencer whose ids begin at 1001. Stores every request.
class fake_sequencer_state {
public:
  static inline const char* name = "fake_sequencer";

  explicit fake_sequencer_state(std::shared_ptr<std::vector<lease_ids>> asked)
    : asked_(std::move(asked)) {}

  sequencer_actor::behavior_type make_behavior() {
    return {[this](const lease_ids& request) {
              asked_->push_back(request);
              next_ = std::max(next_, request.floor.value() + 1);
              const id_lease lease{message_id{next_}, request.count};
              next_ += request.count;
              return lease;
            },
            [](caf::tick_atom) {}};
  }

private:
  std::shared_ptr<std::vector<lease_ids>> asked_;
  std::uint64_t next_ = 1001;
};
using fake_sequencer_impl
  = sequencer_actor::stateful_impl<fake_sequencer_state>;

/// A relay that stores every fan-out.
class fake_relay_state {
public:
  static inline const char* name = "fake_relay";

  explicit fake_relay_state(std::shared_ptr<std::vector<fan_out>> heard)
    : heard_(std::move(heard)) {}

  relay_actor::behavior_type make_behavior() {
    return {
      [](caf::open_atom, const connection_actor&) {},
      [](const session_up&, const connection_actor&) {},
      [this](const fan_out& broadcast) { heard_->push_back(broadcast); },
      [this](const session_greeting& greeting) { hear(greeting); },
      no_announce,
      no_revoke,
      no_resync,
      no_watch,
      no_group_watch,
      no_wake,
      no_tick,
      [](const go_away&) {},
      [](caf::join_atom) { return true; },
    };
  }

private:
  /// Stores a greeting as the frames that the client would get.
  void hear(const session_greeting& greeting) {
    for (const auto& row : greeting.rows)
      heard_->push_back(
        {std::make_shared<const std::vector<user_id>>(1, greeting.user),
         {presence_frame(row)},
         {}});
  }

  std::shared_ptr<std::vector<fan_out>> heard_;
};
using fake_relay_impl = relay_actor::stateful_impl<fake_relay_state>;

} // namespace caucus::test
