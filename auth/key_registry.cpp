// This node's in-memory copy of the cluster's API keys.
#include "auth/key_registry.hpp"

#include "support/encoding/base64.hpp"

#include <algorithm>
#include <sodium.h>
#include <utility>

namespace caucus::auth {

namespace {

const service_key* find_hash(const std::vector<service_key>& keys,
                             const std::string& hash) {
  const auto i = std::ranges::find(keys, hash, &service_key::hash);
  return i == keys.end() ? nullptr : &*i;
}

} // namespace

std::string random_text(std::size_t count) {
  std::string bytes(count, '\0');
  randombytes_buf(bytes.data(), bytes.size());
  return to_base64url(bytes);
}

std::string new_key() {
  return std::string{key_prefix} + random_text(32);
}

std::string hash_of_key(std::string_view text) {
  std::string hash(crypto_hash_sha256_BYTES, '\0');
  crypto_hash_sha256(reinterpret_cast<unsigned char*>(hash.data()),
                     reinterpret_cast<const unsigned char*>(text.data()),
                     text.size());
  return hash;
}

token_facts facts_of(const service_key& key) noexcept {
  return {stable_hash(key.hash), 0, key.created_ms, key_issuer()};
}

token_rule revocation_rule_for(const std::vector<service_key>& keys) {
  token_rule rule;
  rule.issuer = key_issuer();
  for (const auto& key : keys)
    rule.ended.push_back({facts_of(key).hash, key.expires_ms});
  return rule;
}

std::vector<service_key> key_registry::take(std::vector<service_key> keys) {
  for (std::size_t i = 0; i < keys.size(); ++i)
    for (const auto& old : std::exchange(keys[i].old_secrets, {})) {
      keys.push_back(keys[i]);
      keys.back().hash = old.hash;
      keys.back().expires_ms = old.expires_ms;
    }
  std::lock_guard lock{mutex_};
  auto gone = std::exchange(keys_, std::move(keys));
  std::erase_if(gone, [this](const service_key& old) {
    const auto* now = find_hash(keys_, old.hash);
    return now != nullptr && now->name == old.name && now->role == old.role
           && now->expires_ms == old.expires_ms;
  });
  std::erase_if(used_, [this](const auto& use) {
    const auto* key = find_hash(keys_, use.first);
    return key == nullptr || key->used_ms >= use.second;
  });
  return gone;
}

errc key_registry::find(std::string_view text, unix_ms now, service_key& out) {
  const auto hash = hash_of_key(text);
  std::lock_guard lock{mutex_};
  // Compare all hashes in constant time, to prevent timing attacks.
  const service_key* found = nullptr;
  for (const auto& key : keys_)
    if (key.hash.size() == hash.size()
        && sodium_memcmp(key.hash.data(), hash.data(), hash.size()) == 0)
      found = &key;
  if (found == nullptr)
    return errc::bad_token;
  if (found->expires_ms != 0 && found->expires_ms <= now)
    return errc::token_expired;
  out = *found;
  if (day_of(now) > found->used_ms)
    used_[hash] = day_of(now);
  return errc::none;
}

bool key_registry::contains(const token_facts& key) const {
  std::lock_guard lock{mutex_};
  return std::ranges::count(keys_, key, facts_of) > 0;
}

std::vector<service_key> key_registry::used() const {
  std::lock_guard lock{mutex_};
  std::vector<service_key> result;
  for (const auto& [hash, day] : used_)
    if (const auto* key = find_hash(keys_, hash)) {
      result.push_back(*key);
      result.back().used_ms = day;
    }
  return result;
}

} // namespace caucus::auth
