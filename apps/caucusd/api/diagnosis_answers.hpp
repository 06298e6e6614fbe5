// The answers about activity, deliveries and pushes, to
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
  d.object("DeadPush", "A push that was given up.");
  d.required("ts", push.at_ms);
  d.required("user", push.user);
  d.required("conv", push.conv.value());
  d.required("device", push.device);
  d.required("reason", push.why);
}

void describe(auto& d, const failed_push& push) {
  d.object("FailedPush", "A push about the message that was given up.");
  d.required("ts", push.at_ms, api::time);
  d.required("device", push.device);
  d.required("reason", push.reason);
}

} // namespace caucus

namespace caucus::cluster {

void describe(auto& d, const voter_condition& voter) {
  d.object("Replica", "A copy of the conversation's shard.");
  d.required("node", voter.node);
  d.required("state", voter.state);
}

struct delivery_times {
  std::optional<double> median_ms;
  std::optional<double> tail_ms;

  void describe(auto& d) const {
    d.object("DeliveryTimes",
             "Estimated milliseconds from a send to its delivery.");
    d.required("p50", std::round(median_ms.value_or(0) * 10) / 10);
    d.required("p99", std::round(tail_ms.value_or(0) * 10) / 10);
  }
};

void describe(auto& d, const activity_point& point) {
  const delivery_times times{point.delivery_ms(0.5), point.delivery_ms(0.99)};
  d.object("ActivityPoint", "What all nodes have done in one step.");
  d.required("ts", point.begin_ms, api::time);
  d.required("duration_s", point.duration_ms / 1000, api::number(1),
             "Seconds of the step after `ts` that were measured.");
  d.required("nodes", point.nodes, "The fewest nodes that were up.");
  d.required("messages", point.messages, "Messages stored.");
  d.required("errors", point.errors,
             "Commands that got `internal`, `timeout` or `unavailable`.");
  d.required("connections", point.connections, "The most open connections.");
  d.required("free_bytes", point.free_bytes,
             "The least free disk space of any node.");
  d.optional("delivery_ms", api::when(times.median_ms && times.tail_ms, times),
             "Absent without deliveries.");
}

} // namespace caucus::cluster

namespace caucus::http_ops {

struct activity_curves {
  node_id node;
  std::chrono::seconds period{};
  std::vector<cluster::activity_point> points;

  void describe(auto& d) const {
    d.object("Activity",
             "The oldest point first. A time without samples has no point.");
    d.required("node", node, "The node that answers.");
    d.required("step_s", period.count() / limits::activity_points,
               "Seconds from one point to the next.");
    d.required("points", points, api::list(0, limits::activity_points));
  }
};

struct dead_pushes {
  std::vector<dead_push> given_up;

  void describe(auto& d) const {
    d.object("DeadPushes",
             "The latest since the node started, the newest last.");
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

  void describe(auto& d) const {
    const bool is_known = push != push_state::unknown;
    d.object("MemberDelivery",
             "If the member's shard does not answer, `push` is `unknown` and "
             "the optional fields are missing.");
    d.required("user", member.user);
    // A new member's marks begin at the head.
    d.required("delivered", !facts.joined_later && member.delivered >= seq);
    d.required("read", !facts.joined_later && verdict.is_read);
    d.required("hidden", seq < member.first_seq,
               "The message is in the member's hidden history.");
    d.required("notify", level_at(member.notify, now), api::level);
    d.required("muted", member.muted_until_ms > now,
               "The member cannot write.");
    d.required("attention",
               facts.blocks_author || facts.joined_later ? attention::none
                                                         : verdict.reason,
               "Why the message is meant for the member.");
    d.required(
      "push", push,
      "`sent`: it is unread, and a push has named it or a later message.");
    d.optional("active", facts.is_active,
               "Pushes wait until the member leaves.");
    d.optional("paused", facts.is_paused,
               "Pushes wait for the end of `busy` or of quiet hours.");
    d.optional("joined_later", api::when(is_known, facts.joined_later),
               "Marks then say nothing, so `delivered` and `read` are false.");
    d.optional("blocks_author", api::when(is_known, facts.blocks_author));
    d.optional("connected", api::when(is_known, facts.is_connected));
    d.optional("disabled", api::when(is_known, facts.is_disabled));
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
    d.object("Delivery", "A message, and a page of up to 100 members, by id.");
    d.required("conv", query.conv);
    d.required("seq", query.seq);
    d.required("state", page.state,
               "`no_message`: a notice or a change. An `expired` message has "
               "no `from` and no `ts`.");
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
