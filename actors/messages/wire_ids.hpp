// Type ids of the messages sent between nodes. Peers may run another version,
// so never change or reuse an id.
#pragma once

#include "actors/messages/interfaces/link.hpp"

#include <caf/type_id.hpp>

namespace caucus {

inline constexpr caf::type_id_t wire_ids_begin = 200;
inline constexpr caf::type_id_t wire_ids_end = 400;
static_assert(wire_ids_begin >= caf::first_custom_type_id);

} // namespace caucus

/// Like CAF_ADD_TYPE_ID, but with an explicit id. A duplicate id or type is a
/// compile error.
#define CAUCUS_WIRE_ID(id, ...)                                                \
  static_assert(caucus::wire_ids_begin <= id && id < caucus::wire_ids_end);    \
  template <>                                                                  \
  struct caf::type_id<__VA_ARGS__> {                                           \
    static constexpr type_id_t value = id;                                     \
  };                                                                           \
  template <>                                                                  \
  struct caf::type_by_id<id> {                                                 \
    using type = __VA_ARGS__;                                                  \
  };                                                                           \
  template <>                                                                  \
  struct caf::type_name<__VA_ARGS__> {                                         \
    static constexpr string_view value = #__VA_ARGS__;                         \
  };                                                                           \
  template <>                                                                  \
  struct caf::type_name_by_id<id> : type_name<__VA_ARGS__> {};

// Handshake and link protocol messages.
CAUCUS_WIRE_ID(200, caucus::errc)
CAUCUS_WIRE_ID(201, caucus::link_peer_actor)
CAUCUS_WIRE_ID(202, caucus::link_hello)
CAUCUS_WIRE_ID(203, caucus::link_welcome)
CAUCUS_WIRE_ID(204, caucus::join_request)
CAUCUS_WIRE_ID(205, caucus::join_response)
CAUCUS_WIRE_ID(206, caucus::link_batch)
CAUCUS_WIRE_ID(207, caucus::link_ack)
CAUCUS_WIRE_ID(208, caucus::link_ping)
CAUCUS_WIRE_ID(209, caucus::link_bye)
CAUCUS_WIRE_ID(210, caucus::link_forward)
CAUCUS_WIRE_ID(376, caucus::cluster::greeting)

// Application messages that cluster links carry; see link_actor.
CAUCUS_WIRE_ID(211, caucus::conv_call)
CAUCUS_WIRE_ID(212, caucus::frame::reply)
CAUCUS_WIRE_ID(213, caucus::user_call)
CAUCUS_WIRE_ID(214, caucus::connection_up)
CAUCUS_WIRE_ID(215, caucus::connection_down)
CAUCUS_WIRE_ID(216, caucus::connections_reported)
CAUCUS_WIRE_ID(217, caucus::presence_query)
CAUCUS_WIRE_ID(218, std::vector<caucus::frame::presence_row>)
CAUCUS_WIRE_ID(219, caucus::propose)
CAUCUS_WIRE_ID(220, caucus::apply_result)
CAUCUS_WIRE_ID(221, caucus::raft_mail)
CAUCUS_WIRE_ID(222, caucus::read_status)
CAUCUS_WIRE_ID(223, caucus::replica_status)
CAUCUS_WIRE_ID(224, caucus::open_replica)
CAUCUS_WIRE_ID(225, caucus::replica_id)
CAUCUS_WIRE_ID(226, caucus::close_replica)
CAUCUS_WIRE_ID(227, caucus::change_members)
CAUCUS_WIRE_ID(228, caucus::transfer_leader)
CAUCUS_WIRE_ID(229, caucus::read_summaries)
CAUCUS_WIRE_ID(230, std::vector<caucus::frame::conv_summary>)
CAUCUS_WIRE_ID(231, caucus::read_sync)
CAUCUS_WIRE_ID(232, caucus::sync_rows)
CAUCUS_WIRE_ID(233, caucus::read_users)
CAUCUS_WIRE_ID(234, std::vector<caucus::user_row>)
CAUCUS_WIRE_ID(236, caucus::read_members)
CAUCUS_WIRE_ID(237, std::vector<caucus::user_id>)
CAUCUS_WIRE_ID(238, caucus::read_feed)
CAUCUS_WIRE_ID(239, caucus::feed_part)
CAUCUS_WIRE_ID(240, caucus::read_credentials)
CAUCUS_WIRE_ID(241, caucus::storage::credentials_row)
CAUCUS_WIRE_ID(242, caucus::check_token)
CAUCUS_WIRE_ID(243, caucus::snapshot_chunk_request)
CAUCUS_WIRE_ID(244, caucus::snapshot_chunk)
CAUCUS_WIRE_ID(395, caucus::log_hold)
CAUCUS_WIRE_ID(396, caucus::back_up_early)
CAUCUS_WIRE_ID(394, caucus::record_erasure)
CAUCUS_WIRE_ID(397, caucus::freeze_store)
CAUCUS_WIRE_ID(398, caucus::read_frozen)
CAUCUS_WIRE_ID(399, caucus::storage::frozen_page)
CAUCUS_WIRE_ID(246, caucus::store_copy)
CAUCUS_WIRE_ID(247, caucus::read_jobs)
CAUCUS_WIRE_ID(248, caucus::node_jobs)
CAUCUS_WIRE_ID(249, caucus::fan_out)
CAUCUS_WIRE_ID(251, caucus::resync_clients)
CAUCUS_WIRE_ID(252, caucus::revoke_connections)
CAUCUS_WIRE_ID(253, caucus::leader_change)
CAUCUS_WIRE_ID(254, caucus::leader_report)
CAUCUS_WIRE_ID(255, caucus::webhook_call)
CAUCUS_WIRE_ID(256, caucus::webhook_response)
CAUCUS_WIRE_ID(257, caucus::node_fitness)
CAUCUS_WIRE_ID(258, caucus::cluster_map)
CAUCUS_WIRE_ID(259, caucus::node_report)
CAUCUS_WIRE_ID(260, caucus::admin_call)
CAUCUS_WIRE_ID(261, caucus::admin_response)
CAUCUS_WIRE_ID(262, caucus::cluster::pubsub_mail)
CAUCUS_WIRE_ID(263, caucus::slow_down)
CAUCUS_WIRE_ID(271, caucus::read_list)
CAUCUS_WIRE_ID(272, caucus::list_part)
CAUCUS_WIRE_ID(287, caucus::part_call)
CAUCUS_WIRE_ID(288, caucus::part_offset)
CAUCUS_WIRE_ID(300, caucus::scrub_call)
CAUCUS_WIRE_ID(301, caucus::scrub_report)
CAUCUS_WIRE_ID(302, caucus::advance_hash)
CAUCUS_WIRE_ID(303, caucus::storage::shard_hash)
CAUCUS_WIRE_ID(304, caucus::replica_compared)
CAUCUS_WIRE_ID(310, caucus::list_audit_files)
CAUCUS_WIRE_ID(311, caucus::audit_listing)
CAUCUS_WIRE_ID(312, caucus::read_audit_file)
CAUCUS_WIRE_ID(313, caucus::audit_chunk)
CAUCUS_WIRE_ID(314, caucus::copy_audit_files)
CAUCUS_WIRE_ID(315, caucus::read_changes)
CAUCUS_WIRE_ID(316, std::vector<caucus::storage::change_summary>)
CAUCUS_WIRE_ID(321, caucus::read_receipts)
CAUCUS_WIRE_ID(322, caucus::receipt_page)
CAUCUS_WIRE_ID(323, caucus::read_recipients)
CAUCUS_WIRE_ID(324, caucus::recipient_list)
CAUCUS_WIRE_ID(325, caucus::offer_pushes)
CAUCUS_WIRE_ID(326, caucus::offer_results)
CAUCUS_WIRE_ID(329, caucus::cluster::activity_sample)
CAUCUS_WIRE_ID(330, caucus::count_expired)
CAUCUS_WIRE_ID(331, caucus::expired_count)
// Retired: 346 and 347.
CAUCUS_WIRE_ID(355, caucus::block_changed)
CAUCUS_WIRE_ID(356, caucus::profile_changed)
CAUCUS_WIRE_ID(357, caucus::read_barrier)
CAUCUS_WIRE_ID(372, caucus::read_conversation)
CAUCUS_WIRE_ID(373, caucus::conv_snapshot)
CAUCUS_WIRE_ID(383, caucus::store_token_keys)
CAUCUS_WIRE_ID(391, caucus::read_user_sessions)
CAUCUS_WIRE_ID(392, caucus::user_sessions)
CAUCUS_WIRE_ID(393, caucus::show_presence)
