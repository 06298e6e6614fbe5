// Applies arbitrary Raft commands of all types to two replicas of a shard and
// of the control group. No assertion may fail, a rejected command must store
// nothing, and the rows must stay consistent. The replicas must stay equal,
// although one caches rows and batches writes, and the other does neither.
//
// The byte 0xFF separates the steps of the input, so that a mutation changes
// only one of them. A step is a `wire_id`, `step_flags`, and the command's
// fields. The shard starts with a few rows, unless the input starts with 0xFF.
#include "model/version.hpp"
#include "support/encoding/base64.hpp"
#include "support/text.hpp"
#include "tests/fuzz/apply/commands.hpp"
#include "tests/fuzz/apply/consistency.hpp"
#include "tests/fuzz/target.hpp"

#include <cstdio>
#include <typeinfo>

namespace caucus::apply_fuzz {

enum step_flags : unsigned char {
  ends_batch = 1,
  shares_log_entry = 2,  // with the previous command
  uses_old_version = 4,  // unless the command needs the new one
  repeats = 8 | 16 | 32, // the first byte then selects an earlier command
};

constexpr std::size_t steps_max = 64;

/// Facts about each command type, in the order of `command::index`.
template <class... Commands>
auto describe_types(type_list<Commands...>) {
  static_assert(((Commands::wire_id < 0xFF) && ...),
                "a step has one byte for the id");
  struct command_type {
    const char* name;
    bool is_control;
    bool was_applied = false;
    bool has_succeeded = false; // it was accepted, and changed a row
  };
  return std::array{command_type{
    typeid(Commands).name(), is_alternative<Commands, commands_of_control>}...};
}

auto command_types = describe_types(command::types{});

void print_reached_types() {
  std::size_t applied = 0, succeeded = 0;
  for (const auto& type : command_types) {
    applied += type.was_applied;
    succeeded += type.has_succeeded;
    if (!type.has_succeeded)
      std::printf("never succeeded: %s\n", type.name);
  }
  std::printf("command types: %zu declared, %zu applied, %zu succeeded\n",
              command_types.size(), applied, succeeded);
}

/// Ignores the shard's clock and purge schedule, which any command may advance.
bool has_pending_change(test::machine_fixture& replica) {
  const auto& stored = replica.rows.committed;
  for (const auto& [key, value] : replica.view.changes()) {
    const auto table = storage::table_of(key);
    const auto old = stored.find(key);
    if (table != storage::data_table::log_clock
        && table != storage::data_table::job_queue
        && (old == stored.end() ? value.has_value() : value != old->second))
      return true;
  }
  return !replica.view.erased().empty();
}

/// These commands record something that has already happened, even if they
/// fail.
bool writes_when_rejected(const command& next) {
  return holds_alternative<count_bytes>(next)
         || holds_alternative<finish_storing>(next);
}

struct replica : test::machine_fixture {
  using machine_fixture::machine_fixture;

  // Outlives a command, because it numbers the commands of a log entry.
  storage::state_machine machine{view, shard, storage::first_generation};
};

class raft_group {
public:
  explicit raft_group(const test::machine_fixture& start)
    : batched_(start.shard), uncached_(start.shard), index_(start.index) {
    batched_.rows = uncached_.rows = start.rows;
  }

  apply_result apply(const command& next, unsigned flags) {
    auto needed = first_version;
    const auto encoded = encode_command(next, needed);
    auto& type = command_types[next.index()];
    if (!(flags & shares_log_entry) || version_ < needed)
      start_entry(needed, flags);
    if (static const bool traces = std::getenv("CAUCUS_FUZZ_TRACE"); traces)
      std::fprintf(stderr, "version %d: %s %s\n", version_, type.name,
                   to_hex(encoded).c_str());
    const log_index index{index_};
    const auto result = uncached_.machine.apply(decode_command(encoded).value(),
                                                index, version_);
    check_invariant(uncached_.view.status().has_value(),
                    "every stored row must be readable");
    check_invariant(result == batched_.machine.apply(next, index, version_),
                    "replicas must return the same results");
    type.was_applied = true;
    if (has_pending_change(uncached_)) {
      type.has_succeeded |= result.error == errc::none;
      check_invariant(result.error == errc::none || writes_when_rejected(next),
                      "a rejected command must store nothing", type.name);
    }
    uncached_.end_batch();
    uncached_.view.forget();
    if (flags & ends_batch)
      compare_rows();
    return result;
  }

  /// A password change names an epoch in which the user could log in. Disabling
  /// or deleting the user starts a new epoch, which only a fuzzer would guess.
  bool is_impossible(const command& next) {
    const auto* change = get_if<set_password>(&next);
    if (change == nullptr)
      return false;
    const auto row = uncached_.row<storage::credentials_row>(
      uncached_.keys.credentials(change->user));
    return row && row->tokens.disabled && row->tokens.epoch == change->epoch;
  }

  void compare_rows() {
    batched_.end_batch();
    check_invariant(batched_.rows.committed == uncached_.rows.committed,
                    "replicas must store the same rows");
  }

  void check_after_jobs() {
    while (apply(advance_job{}, ends_batch).fresh)
      continue;
    check_consistency(uncached_, oldest_);
  }

private:
  /// The first command decides whether the cluster is being upgraded. Entries
  /// of both versions can then alternate, because a new leader may lag behind.
  void start_entry(version_number needed, unsigned flags) {
    if (version_ == 0 && (flags & uses_old_version))
      oldest_ = oldest_served_version;
    version_
      = std::max(needed, flags & uses_old_version ? oldest_ : newest_version);
    ++index_;
  }

  replica batched_;
  replica uncached_;
  std::uint64_t index_;
  version_number version_ = 0;
  version_number oldest_ = newest_version;
};

struct initial_state {
  initial_state() {
    for (const auto& next : commands)
      check_invariant(data.run(next).fresh, "the setup must succeed");
    std::atexit(print_reached_types);
  }

  std::vector<message_id> ids;
  std::vector<command> commands = make_setup(ids);
  test::machine_fixture data{data_shard};
  test::machine_fixture empty{data_shard};
  test::machine_fixture control{control_shard};
};

FUZZ_TARGET(apply, input) {
  static const initial_state start;
  raft_group data{input.starts_with('\xFF') ? start.empty : start.data};
  raft_group control{start.control};
  auto ids = start.ids;
  auto history = start.commands;
  for (auto rest = input; !rest.empty() && history.size() < steps_max;) {
    const auto step = take_part(rest, '\xFF');
    if (step.size() < 2)
      continue;
    const unsigned char choice = step[0], flags = step[1];
    auto next = (flags & repeats) == repeats
                  ? history[choice % history.size()]
                  : make_command(choice, step.substr(2), ids);
    if (!next || data.is_impossible(*next))
      continue;
    (command_types[next->index()].is_control ? control : data)
      .apply(*next, flags);
    history.push_back(std::move(*next));
  }
  control.compare_rows();
  data.check_after_jobs();
}

} // namespace caucus::apply_fuzz
