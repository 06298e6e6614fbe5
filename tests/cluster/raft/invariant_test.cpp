// Tests that a broken Raft invariant ends the process (G9 in
// docs/internals/raft_engine.md). Uses child processes.
#include "cluster/raft/raft_peer.hpp"
#include "model/limits.hpp"

#include <doctest/doctest.h>
#include <sys/wait.h>

#include <csignal>
#include <cstdio>
#include <unistd.h>

namespace invariant_test {

using namespace caucus;
using namespace caucus::replication;

namespace {

/// Whether `action` ends the process with a signal or an exit code other than
/// 0.
template <class Function>
bool dies(Function action) {
  std::fflush(nullptr);
  auto child = fork();
  if (child == 0) {
    std::signal(SIGABRT, SIG_DFL); // otherwise doctest would report the abort
    if (std::freopen("/dev/null", "w", stderr) == nullptr)
      _exit(0);
    action();
    _exit(0);
  }
  int status = 0;
  REQUIRE(waitpid(child, &status, 0) == child);
  return !WIFEXITED(status) || WEXITSTATUS(status) != 0;
}

log_entry entry(std::uint64_t index, entry_kind kind, std::string payload) {
  return {log_index{index}, log_term{1}, kind,
          std::make_shared<const std::string>(std::move(payload))};
}

std::string only_one() {
  return encode_configuration({{replica_id{1}, true}});
}

raft_peer make_peer() {
  return {{replica_id{1}, 1, limits::raft_election, limits::raft_heartbeat},
          [](log_index, log_index) { return std::vector<log_entry>{}; }};
}

shard_log new_shard() {
  shard_log found;
  found.entries.push_back(entry(1, entry_kind::change, only_one()));
  return found;
}

} // namespace

TEST_CASE("a store that contradicts itself ends the process at the start") {
  auto found = new_shard();
  auto starts = [&found] {
    auto peer = make_peer();
    peer.start(found, 0);
  };
  CHECK_FALSE(dies(starts));
  SUBCASE("a gap in the log") {
    found.entries.push_back(entry(3, entry_kind::command, ""));
  }
  SUBCASE("tables ahead of the log") {
    found.applied = log_index{2};
  }
  SUBCASE("a log without its configuration") {
    found.entries[0] = entry(1, entry_kind::command, "");
  }
  SUBCASE("an invalid configuration") {
    found.entries[0] = entry(1, entry_kind::change, "nonsense");
  }
  SUBCASE("decreasing terms") {
    found.entries[0].term = log_term{2};
    found.entries.push_back(entry(2, entry_kind::command, ""));
  }
  SUBCASE("a gap between snapshot and log") {
    found.snapshot
      = snapshot_meta{log_index{2}, log_term{1}, only_one(), log_index{1}};
    found.entries[0] = entry(4, entry_kind::command, "");
  }
  SUBCASE("a snapshot that the engine would never send") {
    found.snapshot
      = snapshot_meta{log_index{1}, log_term{1}, only_one(), log_index{1}};
    CHECK_FALSE(dies(starts));
    found.entries.clear();
  }
  CHECK(dies(starts));
}

TEST_CASE("a call that breaks the contract ends the process") {
  auto peer = make_peer();
  peer.start(new_shard(), 0);
  auto bytes = std::make_shared<const std::string>(only_one());
  CHECK(dies([&] { peer.submit(entry_kind::command, nullptr, 1); }));
  CHECK(dies([&] { peer.configuration_applied(log_index{9}, *bytes, 1); }));
  CHECK(dies([&] {
    peer.snapshot_taken({log_index{9}, log_term{1}, *bytes, log_index{1}}, 0,
                        1);
  }));
  CHECK(dies([&] {
    peer.snapshot_installed({log_index{9}, log_term{1}, *bytes, log_index{1}},
                            1);
  }));
}

TEST_CASE(
  "a leader that lacks committed entries is reported, and changes nothing") {
  const auto voters = encode_configuration(
    {{replica_id{1}, true}, {replica_id{2}, true}, {replica_id{3}, true}});
  shard_log found;
  found.entries
    = {entry(1, entry_kind::change, voters), entry(2, entry_kind::command, "a"),
       entry(3, entry_kind::command, "b")};
  found.applied = log_index{3};
  message sent{
    .term = log_term{2}, .index = log_index{2}, .index_term = log_term{2}};
  SUBCASE("a heartbeat") {}
  SUBCASE("a heartbeat below our snapshot") {
    found.snapshot
      = snapshot_meta{log_index{3}, log_term{1}, voters, log_index{1}};
    found.entries.clear();
  }
  SUBCASE("an entry") {
    sent.index_term = log_term{1};
    sent.entries = {make_barrier(log_index{3}, log_term{2})};
  }
  SUBCASE("a snapshot") {
    sent.kind = message_kind::install_snapshot;
    sent.configuration = voters;
    sent.configuration_index = log_index{1};
  }
  auto peer = make_peer();
  peer.start(found, 0);
  const auto out = peer.receive(replica_id{2}, encode_message(sent), 1);
  CHECK(out.is_contradicted);
  CHECK(out.messages.empty());
  CHECK(peer.term_at(log_index{3}) == log_term{1});
}

} // namespace invariant_test
