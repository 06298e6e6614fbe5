// Validates and builds ids, and maps conversations and users to shards.
#include "model/ids.hpp"

#include <algorithm>

namespace caucus {

namespace {

bool word_char(char c) noexcept {
  return (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9');
}

bool name_char(char c) noexcept {
  return word_char(c) || (c >= 'A' && c <= 'Z')
         || std::string_view{"._@|+=~-"}.find(c) != std::string_view::npos;
}

} // namespace

bool valid_user_id(std::string_view name) noexcept {
  return !name.empty() && name.size() <= limits::user_bytes_max && name != "."
         && name != ".." && std::all_of(name.begin(), name.end(), name_char);
}

bool valid_own_name(std::string_view name) noexcept {
  if (name.empty() || name.size() > limits::user_bytes_max
      || !word_char(name.front()))
    return false;
  return std::all_of(name.begin(), name.end(), [](char c) {
    return word_char(c) || c == '_' || c == '.' || c == '-';
  });
}

std::vector<user_id> sorted_unique(std::vector<user_id> users) {
  std::sort(users.begin(), users.end());
  users.erase(std::unique(users.begin(), users.end()), users.end());
  return users;
}

bool valid_conv_id(std::string_view conv) noexcept {
  if (conv.size() < 3 || conv.size() > limits::conv_bytes_max || conv[1] != ':'
      || (conv[0] != 'd' && conv[0] != 'g' && conv[0] != 'a'))
    return false;
  return std::all_of(conv.begin() + 2, conv.end(),
                     [](char c) { return name_char(c) || c == ':'; });
}

conv_id direct_conv_id(const user_id& a, const user_id& b) {
  const auto& [low, high] = std::minmax(a.value(), b.value());
  return conv_id{"d:" + low + ":" + high};
}

std::vector<user_id> participants_of(const conv_id& conv) {
  const std::string_view id = conv.value();
  const auto middle = id.find(':', 2);
  if (!id.starts_with("d:") || middle == std::string_view::npos)
    return {};
  std::vector<user_id> users{user_id{std::string{id.substr(2, middle - 2)}}};
  if (id.substr(middle + 1) != users.front().value())
    users.emplace_back(std::string{id.substr(middle + 1)});
  return users;
}

user_id peer_in(const conv_id& conv, const user_id& user) {
  const auto users = participants_of(conv);
  if (users.empty() || (users.front() != user && users.back() != user))
    return {};
  return users.front() == user ? users.back() : users.front();
}

bool is_secret(const conv_id& conv) noexcept {
  return conv.value().starts_with("g:");
}

bool is_named(const conv_id& conv) noexcept {
  return conv.value().starts_with("a:");
}

replica_id make_replica_id(node_id node, std::uint64_t random) noexcept {
  constexpr std::uint64_t low = (std::uint64_t{1} << 48) - 1;
  const auto unique = (random & low) == 0 ? 1 : random & low; // never 0
  return replica_id{(std::uint64_t{node.value()} << 48) | unique};
}

std::uint64_t stable_hash(std::string_view bytes) noexcept {
  std::uint64_t hash = 0xcbf29ce484222325ULL; // FNV-1a, 64 bits
  for (unsigned char c : bytes) {
    hash ^= c;
    hash *= 0x100000001b3ULL;
  }
  // FNV mixes its high bits poorly for short keys, so apply the MurmurHash3
  // finaliser before the caller takes the modulo.
  hash ^= hash >> 33;
  hash *= 0xff51afd7ed558ccdULL;
  hash ^= hash >> 33;
  return hash;
}

shard_id shard_of(const conv_id& conv) noexcept {
  return shard_id{static_cast<std::uint16_t>(stable_hash(conv.value())
                                             % limits::shard_count)};
}

shard_id shard_of(const user_id& user) noexcept {
  return shard_id{static_cast<std::uint16_t>(stable_hash(user.value())
                                             % limits::shard_count)};
}

} // namespace caucus
