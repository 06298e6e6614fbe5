// The signing keys. The file `token.key` contains the initial key, followed by
// each later key with its `id` and the time at which older keys expire
// (`older_end_ms`).
#include "auth/key_ring.hpp"

#include "auth/key_registry.hpp"
#include "model/limits/accounts.hpp"
#include "support/bytes.hpp"

#include <algorithm>
#include <cstdint>
#include <set>
#include <sodium.h>

namespace caucus::auth {

namespace {

constexpr auto later_key_bytes = key_ring::key_bytes + 2 * sizeof(unix_ms);

void append_token_key(std::string& file, const token_key& key) {
  file += key.bytes;
  if (key.id == 0)
    return;
  byte_writer times{file};
  times.u64(static_cast<std::uint64_t>(key.id));
  times.u64(static_cast<std::uint64_t>(key.older_end_ms));
}

} // namespace

bool key_ring::has_valid_size(std::size_t file_bytes) {
  return file_bytes % later_key_bytes == key_bytes
         && file_bytes / later_key_bytes < limits::token_keys_max;
}

bool key_ring::merge(std::string_view file) {
  if (!has_valid_size(file.size()))
    return false;
  std::set<token_key> merged;
  merged.insert({0, 0, std::string{file.substr(0, key_bytes)}});
  for (auto at = key_bytes; at < file.size(); at += later_key_bytes) {
    byte_reader times{file.substr(at + key_bytes)};
    merged.insert({static_cast<unix_ms>(times.u64()),
                   static_cast<unix_ms>(times.u64()),
                   std::string{file.substr(at, key_bytes)}});
  }
  std::lock_guard lock{mutex_};
  merged.insert(keys_.begin(), keys_.end());
  const auto is_first = [](const token_key& key) { return key.id <= 0; };
  if (std::ranges::count_if(merged, is_first) != 1
      || merged.size() > limits::token_keys_max)
    return false;
  keys_.assign(merged.begin(), merged.end());
  return true;
}

std::string key_ring::encode() const {
  std::lock_guard lock{mutex_};
  std::string file;
  for (const auto& key : keys_)
    append_token_key(file, key);
  return file;
}

std::string key_ring::encode_if_rotated() const {
  const auto file = encode();
  return file.size() > key_bytes ? file : std::string{};
}

std::optional<std::string> key_ring::with_new_key(unix_ms now,
                                                  std::chrono::seconds overlap,
                                                  bool replaces_root) const {
  const bool ends_older = overlap.count() == 0;
  const auto at_once = replaces_root ? token_key::is_new_root : 0;
  token_key key{std::max(now, newest().id + 1),
                ends_older ? at_once : now + in_ms(overlap),
                std::string(key_bytes, '\0')};
  randombytes_buf(key.bytes.data(), key.bytes.size());
  auto file = encode();
  append_token_key(file, key);
  if (!has_valid_size(file.size())
      || (!ends_older && valid(now).size() > limits::old_secrets_max))
    return std::nullopt;
  return file;
}

token_key key_ring::root() const {
  std::lock_guard lock{mutex_};
  const auto found
    = std::ranges::find(keys_.rbegin(), keys_.rend(), token_key::is_new_root,
                        &token_key::older_end_ms);
  return found == keys_.rend() ? keys_.at(0) : *found;
}

token_key key_ring::first() const {
  std::lock_guard lock{mutex_};
  return keys_.at(0);
}

token_key key_ring::newest() const {
  std::lock_guard lock{mutex_};
  return keys_.at(keys_.size() - 1);
}

std::uint64_t key_ring::fingerprint() const {
  return stable_hash(hash_of_key(first().bytes));
}

std::vector<token_key> key_ring::all() const {
  std::lock_guard lock{mutex_};
  return {keys_.rbegin(), keys_.rend()};
}

std::vector<token_key> key_ring::valid(unix_ms now) const {
  std::lock_guard lock{mutex_};
  std::vector<token_key> found;
  for (auto key = keys_.rbegin(); key != keys_.rend(); ++key) {
    found.push_back(*key);
    if (key->older_end_ms <= now)
      break;
  }
  return found;
}

unix_ms key_ring::oldest_valid_id(unix_ms now) const {
  const auto keys = valid(now);
  return keys.empty() ? 0 : keys.back().id;
}

} // namespace caucus::auth
