// Encodes Raft configurations and tracks those in the log. The format is
// C-Raft's own (its docs/disk-format, version 1), because C-Raft parses these
// bytes. C-Raft does not check bounds, so it must only be given bytes that
// `decode_configuration` has accepted.
#include "cluster/raft/configuration.hpp"

#include "cluster/raft/invariant.hpp"
#include "support/bytes.hpp"

#include <algorithm>

namespace caucus::replication {

namespace {

constexpr std::uint8_t configuration_version = 1;
constexpr std::uint8_t standby_role = 0;
constexpr std::uint8_t voter_role = 1;

bool unique_ids(const std::vector<member>& who) {
  auto ids = std::vector<std::uint64_t>{};
  for (const auto& one : who)
    ids.push_back(one.id.value());
  std::sort(ids.begin(), ids.end());
  return ids.front() != 0
         && std::adjacent_find(ids.begin(), ids.end()) == ids.end();
}

std::string encode(const std::vector<member>& who) {
  std::string bytes;
  byte_writer out{bytes};
  out.u8(configuration_version);
  out.u64(who.size());
  for (const auto& one : who) {
    out.u64(one.id.value());
    // C-Raft needs a unique address but never connects to it, so use the id.
    bytes.append(std::to_string(one.id.value())).push_back('\0');
    out.u8(one.voter ? voter_role : standby_role);
  }
  bytes.resize((bytes.size() + 7) / 8 * 8, '\0');
  return bytes;
}

} // namespace

std::string encode_configuration(const std::vector<member>& who) {
  require(!who.empty() && unique_ids(who),
          "a Raft configuration is empty or has duplicate members");
  return encode(who);
}

std::optional<std::vector<member>>
decode_configuration(std::string_view bytes) {
  byte_reader in{bytes};
  if (in.u8() != configuration_version)
    return std::nullopt;
  auto count = in.u64();
  // Each server takes more than 8 bytes, so this rejects an impossible count.
  if (!in.ok() || count == 0 || count > bytes.size() / 8)
    return std::nullopt;
  std::vector<member> who(count);
  for (auto& one : who) {
    one.id = replica_id{in.u64()};
    while (in.u8() != 0) {
      // Skip the server's address.
    }
    one.voter = in.u8() == voter_role;
  }
  // Re-encoding and comparing validates the addresses, roles and padding.
  if (!in.ok() || !unique_ids(who) || encode(who) != bytes)
    return std::nullopt;
  return who;
}

void configuration_history::restart(log_index index, std::string_view bytes) {
  items_.assign(1, item{});
  append(index, bytes);
  items_.pop_front();
}

void configuration_history::append(log_index index, std::string_view bytes) {
  auto members = decode_configuration(bytes);
  require(members.has_value(),
          "the Raft log contains a malformed configuration");
  require(index > newest().index, "Raft configurations are out of order");
  items_.push_back({index, std::string{bytes}, std::move(*members)});
}

void configuration_history::truncate(log_index from) {
  while (items_.size() > 1 && newest().index >= from)
    items_.pop_back();
  require(newest().index < from, "an applied Raft configuration was truncated");
}

void configuration_history::apply(log_index index) {
  while (items_.size() > 1 && items_[1].index <= index)
    items_.pop_front();
}

} // namespace caucus::replication
