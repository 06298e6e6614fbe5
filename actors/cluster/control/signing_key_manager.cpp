// Rotates, persists and distributes the token signing keys.
#include "actors/cluster/control/signing_key_manager.hpp"

#include "model/limits/accounts.hpp"

#include <utility>

namespace caucus {

signing_key_manager::signing_key_manager(controller_core& core)
  : core_(core), ring_(*core.services().token_keys), stored_(ring_.encode()),
    announced_(stored_) {}

task<std::vector<node_id>> signing_key_manager::rotate(bool ends_older) {
  const auto& actors = core_.services().actors;
  // The older signing keys must outlast every token that they have signed.
  const auto& settings = core_.services().settings;
  const auto now = core_.services().now();
  const std::chrono::milliseconds last_expiry{
    settings.get().cutoffs.last_expiry_ms - now};
  const auto overlap = std::max<std::chrono::seconds>(
    {settings.session_lifetime(), limits::token_lifetime,
     std::chrono::ceil<std::chrono::seconds>(last_expiry)});
  const auto file
    = ring_.with_new_key(now, ends_older ? std::chrono::seconds{0} : overlap,
                         settings.cluster_version() >= version_1_3);
  if (!file)
    co_return error_with(
      errc::too_large,
      "there are too many signing keys (see docs/guides/secrets.md)");
  // Persist the new signing key before using it: a crash must not lose a key
  // that has already encrypted stored data.
  if (auto why = store(*file))
    co_return why;
  if (auto why = take(*file))
    co_return why;
  std::vector<std::pair<node_id, task<>>> requests;
  for (const auto& row : core_.map().nodes)
    if (const auto link = actors.links.find(row.node))
      requests.emplace_back(row.node,
                            ask(core_.self(), link, store_token_keys{*file},
                                limits::token_key_spread_time));
  std::vector<node_id> holders(1, actors.node);
  for (auto& request : requests) {
    const auto result = AWAIT_RESULT(std::move(request.second));
    if (result)
      holders.push_back(request.first);
  }
  co_return holders;
}

caf::error signing_key_manager::take(const std::string& file) {
  if (!ring_.merge(file))
    return report_failure(errc::conflict,
                          "another node has a different token.key");
  const auto merged = ring_.encode();
  if (const auto before = std::exchange(announced_, merged); before != merged) {
    const auto& actors = core_.services().actors;
    // Rebroadcast the signing keys, because the sender may have died before it
    // reached all nodes.
    actors.links.each([&](node_id, const link_actor& link) {
      core_.self()->send(link, store_token_keys{merged});
    });
    if (auth::key_ring{before}.root() != ring_.root()
        && core_.deps().on_new_root_key)
      core_.deps().on_new_root_key();
    // Check whether an operator has revoked a signing key. Passing time 0
    // ignores keys that have merely expired.
    if (auth::key_ring{before}.oldest_valid_id(0) != ring_.oldest_valid_id(0))
      for (const auto& relay : actors.relays)
        // Makes each connection recheck its token's signing key.
        core_.self()->send(relay, resync_clients{});
  }
  return store(merged);
}

void signing_key_manager::on_link_up(node_id peer) {
  const auto file = ring_.encode_if_rotated();
  if (file.empty())
    return;
  (void)take(file); // logs a failure
  if (const auto link = core_.services().actors.links.find(peer))
    core_.self()->send(link, store_token_keys{file});
}

caf::error signing_key_manager::store(const std::string& file) {
  if (file == stored_)
    return {};
  if (const auto saved = core_.deps().keep_token_keys(file); !saved)
    return report_failure(errc::internal, saved.error());
  stored_ = file;
  return {};
}

caf::error signing_key_manager::report_failure(errc code,
                                               const std::string& why) {
  core_.services().events.add(log_level::error, "token_key_not_kept", {}, why);
  return error_with(code, why);
}

} // namespace caucus
