// Detects data directories that were rolled back to an older state.
#include "cluster/rollback/rollback_detector.hpp"

#include "cluster/health/checks.hpp"
#include "cluster/node_label.hpp"
#include "cluster/rollback/disk_stamp.hpp"
#include "model/limits.hpp"
#include "support/bytes.hpp"
#include "support/encoding/base64.hpp"

#include <algorithm>
#include <utility>

namespace caucus::cluster {

namespace {

/// Each start of the node begins a new run. Returns the id of the run that
/// wrote this RocksDB sequence number, or 0 if it predates all recorded runs.
std::uint64_t find_writing_run(const disk_history& history,
                               std::uint64_t sequence) {
  std::uint64_t id = 0;
  for (const auto& run : history.runs)
    if (run.begin < sequence)
      id = run.id;
  return id;
}

bool is_same_directory(const disk_history& first, const disk_history& second) {
  return first.node == second.node && first.directory_id == second.directory_id;
}

/// Whether two write histories of one data directory have diverged, meaning
/// that neither is a prefix of the other.
bool are_forked(const disk_history& first, const disk_history& second) {
  if (!is_same_directory(first, second))
    return false;
  const auto common = std::min(first.synced, second.synced);
  const auto one = find_writing_run(first, common);
  const auto other = find_writing_run(second, common);
  return one != 0 && other != 0 && one != other;
}

/// Returns the last synced RocksDB sequence number. The first write after
/// startup (the `disk_report`) is always synced, so it is the lower bound.
std::uint64_t last_synced(const rollback_detector& detector,
                          const disk_history& own) {
  return std::max(own.runs.back().begin + 1, detector.synced());
}

/// Truncates a random id to 32 bits, which suffices to detect a rollback and
/// keeps client cursors short.
std::uint32_t shorten_for_stamp(std::uint64_t id) {
  return static_cast<std::uint32_t>(id);
}

} // namespace

std::string make_stamp(const rollback_detector& detector) {
  if (!detector.has_started())
    return {};
  const auto own = detector.report().own;
  std::string bytes;
  byte_writer to{bytes};
  to.u32(shorten_for_stamp(own.directory_id));
  to.u32(shorten_for_stamp(own.runs.back().id));
  to.u64(last_synced(detector, own));
  return to_base64url(bytes);
}

errc check_stamp(const rollback_detector& detector, std::string_view stamp) {
  if (stamp.empty())
    return errc::none;
  const auto bytes = from_base64url(stamp).value_or("");
  byte_reader from{bytes};
  const auto directory_id = from.u32();
  const auto run = from.u32();
  const auto sequence = from.u64();
  if (!from.done())
    return errc::bad_request;
  const auto own = detector.report().own;
  if (!detector.has_started()
      || directory_id != shorten_for_stamp(own.directory_id))
    return errc::none;
  const auto writer = find_writing_run(own, sequence);
  const bool is_lost = sequence > last_synced(detector, own)
                       || (writer != 0 && shorten_for_stamp(writer) != run);
  return is_lost ? errc::cursor_expired : errc::none;
}

std::optional<node_id> find_fork(const disk_report& first,
                                 const disk_report& second) {
  const auto conflicts = [&first](const disk_history& history) {
    return are_forked(first.own, history)
           || std::ranges::any_of(first.others, [&](const auto& known) {
                return are_forked(known, history);
              });
  };
  if (conflicts(second.own))
    return second.own.node;
  for (const auto& history : second.others)
    if (conflicts(history))
      return history.node;
  return std::nullopt;
}

node_problem describe_quarantine(node_id node, quarantine_cause cause) {
  const check_values values{{"node", node_label(node)}};
  auto problem = cause == quarantine_cause::contradicted
                   ? make_problem("commits_lost", values)
                   : make_problem("node_rolled_back", values);
  problem.quarantined = node;
  return problem;
}

void rollback_detector::start(disk_report stored, disk_run run,
                              std::function<std::uint64_t()> read_synced) {
  own_ = std::move(stored.own);
  own_.runs.push_back(run);
  if (own_.runs.size() > limits::disk_runs_max)
    own_.runs.erase(own_.runs.begin());
  others_ = std::move(stored.others);
  quarantine_ = stored.quarantine;
  read_synced_ = std::move(read_synced);
}

disk_report rollback_detector::report() const {
  std::lock_guard lock{mutex_};
  return make_report();
}

disk_report rollback_detector::make_report() const {
  disk_report current{own_, others_, quarantine()};
  current.own.synced = std::max(own_.synced, synced());
  return current;
}

/// Whether this node has lost writes that a peer recorded in `seen`. Only the
/// node itself can detect this: to a peer, a shorter history may just be a
/// delayed message.
bool rollback_detector::has_lost(const disk_history& seen) const {
  if (!has_started() || !is_same_directory(own_, seen))
    return false;
  auto on_disk = own_;
  on_disk.synced = std::max(own_.runs.back().begin, synced());
  return seen.synced > on_disk.synced || are_forked(on_disk, seen);
}

disk_history& rollback_detector::find_or_add(const disk_history& other) {
  const auto at = std::ranges::find(others_, other.node, &disk_history::node);
  return at == others_.end() ? others_.emplace_back(other) : *at;
}

std::optional<node_problem>
rollback_detector::check_peer(const disk_report& peer) {
  std::lock_guard lock{mutex_};
  for (const auto& seen : peer.others)
    if (has_lost(seen))
      enter_quarantine(quarantine_cause::rolled_back);
  if (is_quarantined())
    return describe_quarantine(own_.node, quarantine());
  if (peer.quarantine != quarantine_cause::none)
    return describe_quarantine(peer.own.node, peer.quarantine);
  const auto forked = find_fork(make_report(), peer);
  if (forked == peer.own.node)
    return describe_quarantine(*forked, quarantine_cause::rolled_back);
  // A third node's disk was rolled back, and this node and the peer may each
  // have formed a quorum with that node. If they connected, Raft would
  // overwrite one side's commits.
  if (forked)
    return make_problem(
      "histories_diverged",
      {{"nodes", node_label(std::min(own_.node, peer.own.node)) + " and "
                   + node_label(std::max(own_.node, peer.own.node))},
       {"node", node_label(*forked)}});
  for (const auto& seen : peer.others) {
    if (seen.node == own_.node)
      continue;
    auto& known = find_or_add(seen);
    if (known.directory_id == seen.directory_id && known.synced < seen.synced)
      known = seen;
  }
  return std::nullopt;
}

bool rollback_detector::record(const disk_history& peer) {
  std::lock_guard lock{mutex_};
  auto& known = find_or_add(peer);
  if (are_forked(known, peer))
    return false;
  if (known.directory_id != peer.directory_id || known.synced < peer.synced)
    known = peer;
  return true;
}

void rollback_detector::enter_quarantine(quarantine_cause cause) {
  auto expected = quarantine_cause::none;
  quarantine_.compare_exchange_strong(expected, cause);
}

} // namespace caucus::cluster
