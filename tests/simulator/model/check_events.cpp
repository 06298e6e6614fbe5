// Checks the order, completeness and audience of live events. `check_reads`
// checks the content of entries.
#include "tests/simulator/model/model.hpp"

#include <algorithm>

namespace caucus::simulator {

namespace {

/// Group presence is batched for up to 3 s, and receipts for up to 1.75 s.
constexpr micros batching_time = 3 * second;

/// Since when the server may have held an event that it wrote at `time`.
micros find_origin(const model& facts, micros time) {
  for (const auto& one : facts.faults)
    if (one.kind == fault_kind::slow_reader && one.begin < time
        && one.end >= time - propagation_time)
      return find_origin(facts, one.begin);
  return facts.known_everywhere(time);
}

/// `subject` appeared to `user` as present or typing.
void check_visible(const model& facts, const connection& link,
                   const received_event& event, const std::string& subject,
                   micros from) {
  const auto& user = link.login->user;
  const auto to = event.queued;
  const bool is_blocked
    = facts.get("block", user, subject).must_be("yes", from, to)
      || facts.get("block", subject, user).must_be("yes", from, to);
  const bool ignores_blocks = type_of(event.body) == "typing"
                              && !event.body["conv"].text().starts_with("d:");
  require(user == subject
            || (!facts.get("status", subject).must_be("invisible", from, to)
                && (ignores_blocks || !is_blocked)),
          "leak: expected ", subject, " to be hidden from ", link, ", saw ",
          event.body, " at ", at_time{to});
}

void check_audience(const model& facts, const connection& link,
                    const received_event& event) {
  const auto& body = event.body;
  const auto& type = type_of(body);
  const auto& conv = body["conv"].text();
  const auto from = find_origin(
    facts, event.queued - (type == "presence.batch" ? batching_time : 0));
  if (facts.find_log(conv) && link.login->user != backend_user)
    require(facts.get("member", link.login->user, conv)
              .may_be(type == "conv.removed" ? "" : "yes", from, event.queued),
            "expected an event that fits the membership of ", link, ", saw ",
            body, " at ", at_time{event.queued});
  if (type == "typing" ? bool(body["on"])
                       : type == "presence" && body["status"] != "offline")
    check_visible(facts, link, event, body["user"].text(), from);
  for (const auto& row : body["presence"].items()) {
    const auto& subject = row["user"].text();
    // The accounts that only fill large groups never leave them.
    require(
      !facts.find_log(conv) || !facts.state.users.contains(subject)
        || facts.get("member", subject, conv)
             .may_be("yes", find_origin(facts, event.queued), event.queued),
      "leak: expected only members of ", conv, ", but ", link, " saw ", body,
      " at ", at_time{event.queued});
    if (row["status"] != "offline")
      check_visible(facts, link, event, subject, from);
  }
  if (type != "presence" || body["status"] != "offline")
    return;
  const auto& user = link.login->user;
  const auto& subject = body["user"].text();
  if (facts.get("status", subject).may_be("invisible", from, event.queued)
      || facts.get("block", user, subject).may_be("yes", from, event.queued)
      || facts.get("block", subject, user).may_be("yes", from, event.queued)
      || !facts.is_fault_free(from, event.queued))
    return;
  for (const auto& other : facts.record.connections)
    require(other.login->user != subject || other.ready > from
              || other.events.empty()
              || other.events.back().queued < event.queued,
            "expected no offline event while ", other,
            " is connected, saw one for ", link, " at ", at_time{event.queued});
}

/// Whether the server could write to the connection from `entry` until `due`.
bool is_listening(const model& facts, const connection& link,
                  const log_entry& entry, micros due) {
  const auto alive = link.closed == never  ? facts.now
                     : link.events.empty() ? 0
                                           : link.events.back().queued;
  return entry.earliest >= link.ready && due <= alive
         && find_origin(facts, due) >= entry.latest;
}

/// When the connection was told to sync all conversations. A resync lasts while
/// the client's pages are `partial`.
std::set<micros> find_resyncs(const model& facts, const connection& link) {
  std::set<micros> times{never};
  for (const auto& [body, queued] : link.events)
    if (type_of(body) == "resync")
      times.insert(queued);
  for (const auto& op : facts.record.operations)
    if (op.name == "sync" && op.result["partial"]
        && op.attempts.back().via == &link
        && op.acknowledged() > *times.begin())
      times.insert(op.acknowledged());
  return times;
}

/// A connected member receives every entry, or a hint to sync: at once, or else
/// when the cluster has recovered.
void check_delivery(const model& facts, const connection& link,
                    const conversation_log& log, std::set<micros> hints) {
  std::set<seq_number> received;
  for (const auto& [body, queued] : link.events) {
    if (body["heads"][log.conv.c_str()]
        || (type_of(body) == "conv.added" && body["conv"].text() == log.conv))
      hints.insert(queued);
    if (body["conv"].text() != log.conv || !body["id"])
      continue;
    const auto last = received.empty() ? 0 : *received.rbegin();
    require(body["seq"].number() > last,
            "reordered events: expected a seq above ", last, " for ", link,
            ", saw ", body, " at ", at_time{queued});
    received.insert(body["seq"].number());
  }
  const auto& member = facts.get("member", link.login->user, log.conv);
  for (seq_number seq = 1; seq <= log.head(); ++seq) {
    const auto& entry = log.at(seq);
    const auto due = facts.find_deadline(entry.latest);
    if (received.contains(seq) || !is_listening(facts, link, entry, due)
        || !member.must_be("yes", facts.known_everywhere(entry.earliest), due))
      continue;
    require(*hints.lower_bound(entry.earliest) <= due, "lost event: expected ",
            link, " to receive ", entry.stored, " by ", at_time{due},
            ", saw neither it nor `heads`");
  }
}

/// A connected user who joins or leaves a group receives `conv.added` or
/// `conv.removed`, or a hint to sync, unless the change is undone first.
void check_list_events(const model& facts, const connection& link,
                       const conversation_log& log,
                       const std::set<micros>& resyncs) {
  const auto periods = log.members.find(link.login->user);
  if (periods == log.members.end()
      || !std::ranges::all_of(periods->second, &membership::is_exact))
    return; // a join of a large group has no entry
  std::vector<seq_number> changes;
  for (const auto& period : periods->second)
    for (const auto seq : {period.first, period.last})
      if (log.has(seq))
        changes.push_back(seq);
  for (std::size_t i = 0; i < changes.size(); ++i) {
    const auto& entry = log.at(changes[i]);
    const auto due = facts.find_deadline(entry.latest + propagation_time);
    if (!is_listening(facts, link, entry, due)
        || (i + 1 < changes.size() && log.at(changes[i + 1]).earliest <= due))
      continue;
    const auto* expected = type_of(entry.stored) == "conv.member_added"
                             ? "conv.added"
                             : "conv.removed";
    const auto tells = [&](const received_event& event) {
      const auto& type = type_of(event.body);
      return event.queued >= entry.earliest && event.queued <= due
             && (type == "heads"
                 || (type == expected && event.body["conv"] == log.conv));
    };
    require(std::ranges::any_of(link.events, tells)
              || *resyncs.lower_bound(entry.earliest) <= due,
            "lost event: expected ", link, " to receive ", expected, " for ",
            entry.stored, " by ", at_time{due}, ", saw neither it nor `heads`");
  }
}

} // namespace

void check_events(const model& facts) {
  for (const auto& link : facts.record.connections) {
    for (const auto& event : link.events)
      if (!event.body["id"])
        check_audience(facts, link, event);
    const auto resyncs = find_resyncs(facts, link);
    for (const auto& [conv, log] : facts.logs) {
      check_delivery(facts, link, log, resyncs);
      check_list_events(facts, link, log, resyncs);
    }
  }
}

} // namespace caucus::simulator
