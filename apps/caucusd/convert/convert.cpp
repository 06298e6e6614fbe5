// Builds a new cluster's data directory from data of schema 4 or 6.
#include "apps/caucusd/convert/convert.hpp"

#include "apps/caucusd/clock.hpp"
#include "apps/caucusd/convert/early_cluster.hpp"
#include "apps/caucusd/data_directory/identity.hpp"
#include "apps/caucusd/restore/offline_sizing.hpp"
#include "apps/caucusd/restore/restored_control.hpp"
#include "auth/token.hpp"
#include "cluster/raft/configuration.hpp"
#include "model/limits.hpp"
#include "model/snowflake.hpp"
#include "storage/convert/shard_conversion.hpp"
#include "storage/files/directory_store.hpp"
#include "storage/restore/reconcile.hpp"
#include "storage/rocks/directory_lock.hpp"
#include "storage/rocks/stop_on_error.hpp"
#include "support/codec.hpp"
#include "support/stop_with.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <system_error>

namespace caucus::node {

namespace {

/// The old builds stored API keys and webhooks as prefixes of today's structs.
restored_control read_early_control(const storage::early_store& from) {
  restored_control control;
  // The first start raises the version, as it does for data of 1.0.0-rc.1.
  control.map.format = {first_version, this_program().shards};
  for (const auto& [name, value] : storage::read_early_settings(from))
    if ((name.starts_with(setting_key_prefix)
         && !from_bytes(value, control.map.keys.emplace_back()))
        || (name == setting_webhooks && !from_bytes(value, control.webhooks)))
      from.stop_damaged("the setting " + name + " cannot be decoded");
  const auto now = now_ms();
  for (const auto& definition : control.webhooks)
    control.progress[definition.name] = {"@" + std::to_string(now), now};
  return control;
}

template <storage::data_table Table>
std::uint64_t count_converted(const storage::offline_store& store) {
  std::uint64_t rows = 0;
  store.scan<Table>([&rows](const auto&, const auto&) { ++rows; });
  return rows;
}

/// Builds the converted data directory. Nothing is written until `write`.
class converted_directory {
public:
  explicit converted_directory(const conversion& request) : request_(request) {
    if (!old_.missing_nodes().empty() && !request.allows_missing_nodes)
      stop_with(fmt::format(
        "these nodes are missing, and may have the newest messages: {}. Give "
        "each with its own --from. If their data is lost, add "
        "--allow-missing-nodes",
        fmt::join(old_.missing_nodes(), ", ")));
  }

  /// Populates the empty directory `dir`, and syncs it to disk.
  void write(const std::filesystem::path& dir) {
    const bool has_token_key = copy_token_key(dir);
    const auto db
      = storage::database::open(fit_to_memory({.dir = dir})).value();
    stop_on_error(storage::save_format(db->node(), control_.map.format));
    storage::offline_store store{*db};
    convert_shards(store);
    storage::reconcile_shards(store, now_ms());
    if (!request_.keeps_groups_open)
      closed_groups_ = storage::close_open_groups(store);
    report_ = describe_content(store) + describe_losses(has_token_key);
    start_cluster(*db, store);
  }

  [[nodiscard]] const std::string& report() const { return report_; }

private:
  [[nodiscard]] bool copy_token_key(const std::filesystem::path& dir) const {
    const auto& nodes = old_.nodes();
    const auto owner = std::ranges::find_if(nodes, [](const auto& store) {
      return std::filesystem::exists(token_key_file(store.dir()));
    });
    if (owner == nodes.end())
      return false;
    stop_on_error(auth::store_secret(
      token_key_file(dir),
      auth::load_secret(token_key_file(owner->dir())).value()));
    return true;
  }

  void convert_shards(storage::offline_store& store) {
    constexpr std::uint16_t shards_per_line = 4;
    for (std::uint16_t i = 0; i < limits::shard_count; ++i) {
      storage::convert_shard(old_.source_of(shard_id{i}), shard_id{i},
                             old_.high_water_mark_ms(), store, counts_);
      if ((i + 1) % shards_per_line == 0)
        request_.progress(
          fmt::format("{} of {} shards", i + 1, limits::shard_count));
    }
  }

  void start_cluster(storage::database& db,
                     storage::offline_store& store) const {
    const auto self = old_.first_node();
    for (std::uint16_t i = 0; i < limits::shard_count; ++i) {
      const auto replica = make_replica_id(self, random_number());
      store.start_group(shard_id{i}, replica,
                        replication::encode_configuration({{replica, true}}));
    }
    stop_on_error(begin_raft_groups(db.log(), self)); // the control group
    write_control(control_, db);
    stop_on_error(db.log().sync());
    if (const auto mark = old_.high_water_mark_ms(); mark != 0)
      stop_on_error(
        db.node().put(fact_sequencer_high_water_mark, std::to_string(mark)));
    stop_on_error(
      save_identity(db.node(), {self, cluster_id{random_number()}, {}}));
  }

  [[nodiscard]] std::string
  describe_content(const storage::offline_store& store) const {
    using enum storage::data_table;
    std::uint64_t messages = 0;
    store.scan<message>([&messages](const auto&, const conv_entry& entry) {
      messages += entry.as<message_entry>() != nullptr ? 1 : 0;
    });
    return fmt::format(
      "Converted:\n  accounts: {}\n  conversations: {}\n  memberships: {}\n"
      "  messages: {}\n  API keys: {}\n  webhooks: {}\n"
      "  Raft log entries that were not yet applied: {}\n",
      count_converted<user>(store), count_converted<conversation>(store),
      count_converted<member>(store), messages, control_.map.keys.size(),
      control_.webhooks.size(), counts_.unapplied_entries);
  }

  [[nodiscard]] std::string describe_losses(bool has_token_key) const {
    std::string text = "Not converted:\n  the list of nodes: the result is a "
                       "new cluster with one node\n";
    const auto add = [&text](std::string_view what, std::uint64_t count,
                             std::string_view effect) {
      if (count > 0)
        text += fmt::format("  {}: {} ({})\n", what, count, effect);
    };
    add("open groups that are now private", closed_groups_,
        "every user could find and read them; owners can make them public");
    add("events in the event feed", counts_.feed_events,
        "backends and webhooks receive only new events");
    add("daily write quotas in use", counts_.write_quotas, "they start at 0");
    if (!has_token_key)
      text += "  token.key, which no directory has: all users must log in "
              "again\n";
    if (!old_.missing_nodes().empty())
      text += fmt::format("  changes that only these missing nodes have: {}\n",
                          fmt::join(old_.missing_nodes(), ", "));
    return text;
  }

  const conversion& request_;
  early_cluster old_{request_.from};
  restored_control control_ = read_early_control(old_.source_of(control_shard));
  storage::conversion_counts counts_;
  std::uint64_t closed_groups_ = 0;
  std::string report_;
};

/// Throws unless `to` is new, and neither it nor `work` overlaps a source.
void check_conversion_paths(const conversion& request,
                            const std::filesystem::path& to,
                            const std::filesystem::path& work) {
  if (std::filesystem::exists(to))
    stop_with(to.string() + " already exists: choose a new path");
  const auto contains = [](const auto& outer, const auto& inner) {
    return (std::filesystem::weakly_canonical(inner) / "")
      .string()
      .starts_with((std::filesystem::weakly_canonical(outer) / "").string());
  };
  for (const auto& source : request.from)
    if (contains(source, to) || contains(work, source))
      stop_with(to.string() + " overlaps " + source.string()
                + ", which must stay unchanged: choose another path");
}

/// Creates `work`, and replaces what a killed conversion has left there.
void begin_conversion_in(const std::filesystem::path& work) {
  if (storage::directory_lock lock;
      std::filesystem::exists(work) && !lock.take(work))
    stop_with(work.string() + " is in use by another conversion, or read-only");
  std::filesystem::remove_all(work);
  std::filesystem::create_directories(work);
  // Restrict access to the owner, to protect messages and password hashes.
  std::filesystem::permissions(work, std::filesystem::perms::owner_all);
}

} // namespace

std::string convert(const conversion& request) {
  const auto to = (std::filesystem::absolute(request.to) / "").parent_path();
  const std::filesystem::path work = to.string() + ".converting";
  check_conversion_paths(request, to, work);
  request.progress("verifying the old data");
  converted_directory directory{request};
  begin_conversion_in(work);
  try {
    directory.write(work);
    files::sync_path(work);
    std::filesystem::rename(work, to);
    files::sync_path(to.parent_path());
  } catch (const std::exception&) {
    std::error_code ignored; // the first error matters
    std::filesystem::remove_all(work, ignored);
    throw;
  }
  return directory.report();
}

} // namespace caucus::node
