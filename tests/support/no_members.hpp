// Handlers that do nothing, for fake actors. A typed actor must handle every
// message of its interface, even if a test never sends it.
#pragma once

#include "actors/type_ids.hpp"

namespace caucus::test {

inline constexpr auto no_barrier
  = [](const read_barrier&) { return apply_result{}; };
inline constexpr auto no_mail = [](const raft_mail&) {};
inline constexpr auto no_status
  = [](const read_status&) { return replica_status{}; };
inline constexpr auto no_open
  = [](const open_replica&) { return replica_id{}; };
inline constexpr auto no_close = [](const close_replica&) {};
inline constexpr auto no_change = [](const change_members&) {};
inline constexpr auto no_transfer = [](const transfer_leader&) {};
inline constexpr auto no_cut = [](const cut_log&) {};

/// For fake routers, shards and relays.
inline constexpr auto no_list_users
  = [](const list_users&) { return frame::reply{frame::user_page{}}; };
inline constexpr auto no_read_members
  = [](const read_members&) { return std::vector<user_id>{}; };
inline constexpr auto no_events
  = [](const list_events&) { return frame::reply{frame::event_page{}}; };
inline constexpr auto no_webhooks
  = [](const webhook_call&) { return webhook_answer{}; };
inline constexpr auto no_credentials
  = [](const read_credentials&) -> caf::result<storage::credentials_row> {
  return caf::make_error(errc::user_not_found);
};
inline constexpr auto no_check
  = [](const check_token&) { return frame::reply{frame::done{}}; };
inline constexpr auto no_revoke = [](const revoke_sessions&) {};
inline constexpr auto no_leadership = [](const leadership&) {};
inline constexpr auto no_news = [](const leader_news&) {};
inline constexpr auto no_report = [](const leader_report&) {};
inline constexpr auto no_link = [](const link_changed&) {};
inline constexpr auto no_told = [](const sessions_told&) {};
inline constexpr auto no_feed_news = [](const delivery&) {};
inline constexpr auto no_announce = [](const announce_sessions&) {};
inline constexpr auto no_resync = [](const resync_clients&) {};
inline constexpr auto no_watch
  = [](const watch_list&, const connection_actor&) {};
inline constexpr auto no_group_watch
  = [](const watch_group&, const connection_actor&) {};
inline constexpr auto no_wake = [](const wake_me&, const connection_actor&) {};
inline constexpr auto no_tick = [](caf::tick_atom) {};

} // namespace caucus::test
