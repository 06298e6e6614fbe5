// Response types for the activity, delivery and push diagnostics in
// net/http/operations/cluster.hpp.
#pragma once

#include "actors/delivery/push/push_stats.hpp"
#include "actors/messages/delivery_messages.hpp"
#include "cluster/activity/activity_history.hpp"
#include "cluster/health/voters.hpp"
#include "net/http/operations/cluster.hpp"

#include <cmath>

namespace caucus {

void describe(auto& d, const dead_push& push) {
  d.object("DeadPush", "A push notification that failed permanently.");
  d.required("ts", push.at_ms);
  d.required("user", push.user);
  d.required("conv", push.conv.value());
  d.required("device", push.device);
  d.required("reason", push.why);
}

void describe(auto& d, const failed_push& push) {
  d.object("FailedPush",
           "A push notification for the message that failed permanently.");
  d.required("ts", push.at_ms, api::time);
  d.required("device", push.device);
  d.required("reason", push.reason);
}

} // namespace caucus

namespace caucus::cluster {

void describe(auto& d, const voter_condition& voter) {
  d.object("Replica", "A replica of the conversation's shard.");
  d.required("node", voter.node);
  d.required("state", voter.state);
}

struct delivery_times {
  std::optional<double> median_ms;
  std::optional<double> tail_ms;

  void describe(auto& d) const {
    d.object("DeliveryTimes", "Estimated delivery latency, in milliseconds.");
    d.required("p50", std::round(median_ms.value_or(0) * 10) / 10);
    d.required("p99", std::round(tail_ms.value_or(0) * 10) / 10);
  }
};

void describe(auto& d, const activity_point& point) {
  const delivery_times times{point.delivery_ms(0.5), point.delivery_ms(0.99)};
  d.object("ActivityPoint", "Cluster-wide activity during one interval.");
  d.required("ts", point.begin_ms, api::time);
  d.required(
    "duration_s", point.duration_ms / 1000, api::number(1),
    "How many seconds of the interval starting at `ts` were measured.");
  d.required("nodes", point.nodes, "The minimum number of nodes that were up.");
  d.required("messages", point.messages,
             "The number of messages stored during the interval.");
  d.required(
    "errors", point.errors,
    "Commands that failed with `internal`, `timeout` or `unavailable`.");
  d.required("connections", point.connections,
             "The peak number of open connections.");
  d.required("free_bytes", point.free_bytes,
             "The minimum free disk space on any node.");
  d.optional("delivery_ms", api::when(times.median_ms && times.tail_ms, times),
             "Message delivery latency. Absent if no message was delivered.");
}

} // namespace caucus::cluster

namespace caucus::http_ops {

struct activity_curves {
  node_id node;
  std::chrono::seconds period{};
  std::vector<cluster::activity_point> points;

  void describe(auto& d) const {
    d.object("Activity", "A time series of cluster activity, oldest point "
                         "first. Intervals without samples are omitted.");
    d.required("node", node, "The responding node.");
    d.required("step_s", period.count() / limits::activity_points,
               "The interval between data points, in seconds.");
    d.required("points", points, api::list(0, limits::activity_points));
  }
};

struct dead_pushes {
  std::vector<dead_push> given_up;

  void describe(auto& d) const {
    d.object("DeadPushes", "The most recent push notifications that failed "
                           "permanently since the node started, newest last.");
    d.required("given_up", given_up, api::list(0, limits::push_dead_max));
  }
};

enum class push_state {
  unknown,
  no_device,
  waits,
  given_up,
  none_waits,
  sent,
  last = sent
};

constexpr std::string_view to_string(push_state state) {
  return name_in(
    {"unknown", "no_device", "waits", "given_up", "none_waits", "sent"}, state);
}

struct member_delivery {
  member_row member;
  message_seq seq;
  unix_ms now = 0;
  push_state push = push_state::unknown;
  recipient_facts facts{};
  member_attention verdict{};
  notify_level level{};

  void describe(auto& d) const {
    const bool is_known = push != push_state::unknown;
    d.object(
      "MemberDelivery",
      "The delivery status for one member. If the member's shard does not "
      "respond, `push` is `unknown` and the optional fields are absent.");
    d.required("user", member.user);
    // A new member's read and delivery positions start at the latest message,
    // so they say nothing about earlier messages.
    d.required("delivered", !facts.joined_later && member.delivered >= seq);
    d.required("read", !facts.joined_later && verdict.is_read);
    d.required(
      "hidden", seq < member.first_seq,
      "The message is older than the history that the member can read.");
    d.required("notify", level, api::level);
    d.required("muted", member.muted_until_ms > now,
               "The member is timed out and cannot send messages.");
    d.required("attention",
               facts.blocks_author || facts.joined_later ? attention::none
                                                         : verdict.reason,
               "Why the member should be notified of the message.");
    d.required(
      "push", push,
      "The push notification status. `sent` means that the message is unread, "
      "and a notification was sent for it or for a later message.");
    d.optional("active", facts.is_active,
               "The member is active, so push notifications are deferred.");
    d.optional("paused", facts.is_paused,
               "Push notifications are paused until the `busy` status or quiet "
               "hours end.");
    d.optional("joined_later", api::when(is_known, facts.joined_later),
               "The member joined after the message was sent, so `delivered` "
               "and `read` are always false.");
    d.optional("blocks_author", api::when(is_known, facts.blocks_author));
    d.optional("connected", api::when(is_known, facts.is_connected));
    d.optional("disabled", api::when(is_known, facts.is_disabled));
    d.optional("lacks_second_factor", facts.lacks_two_factor,
               "Push notifications are withheld, because the member has not "
               "set up the required 2FA.");
    d.optional("given_up", facts.given_up);
  }
};

struct explained_delivery {
  read_receipts query;
  receipt_page page;
  node_id leader;
  cluster::raft_group_voters replicas;
  std::vector<member_delivery> members{};

  void describe(auto& d) const {
    const bool is_kept = page.state != entry_state::expired;
    d.object("Delivery", "The delivery status of a message, for a page of up "
                         "to 100 members sorted by user id.");
    d.required("conv", query.conv);
    d.required("seq", query.seq);
    d.required("state", page.state,
               "`no_message` means that the seq belongs to a system message or "
               "to a change such as an edit. An `expired` message has no "
               "`from` and no `ts`.");
    d.required("shard", shard_of(query.conv));
    d.required("leader", leader);
    d.required("replicas", replicas);
    d.required("members", members);
    d.optional("from", api::when(is_kept, page.from.value()));
    d.optional("ts", api::when(is_kept, page.ts), api::sent_time);
    d.optional("next", page.next.value(), api::next);
  }
};

} // namespace caucus::http_ops
