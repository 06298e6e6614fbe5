// Creates and verifies the secrets of incoming webhooks and invite links.
#include "auth/stored_secrets.hpp"

#include "auth/key_registry.hpp"

#include <array>
#include <sodium.h>

namespace caucus::auth {

std::string new_hook_token(const conv_id& group) {
  std::string token;
  // Retry until the token maps to the group's shard. The expected number of
  // attempts equals the number of shards.
  do {
    std::array<std::uint32_t, hook_token_size> numbers{};
    randombytes_buf(numbers.data(), sizeof numbers);
    token.clear();
    for (const auto number : numbers)
      token.push_back(static_cast<char>('a' + number % 26));
  } while (shard_of_hook(token) != shard_of(group));
  return token;
}

std::string make_invite_code(const token_authority& tokens,
                             const invite_row& link, const std::string& cid) {
  std::string seed(crypto_generichash_BYTES, '\0');
  if (cid.empty())
    randombytes_buf(seed.data(), seed.size());
  else // ids never contain the separator (a space)
    seed = tokens.seal("invite", link.creator.value() + ' ' + link.conv.value()
                                   + ' ' + cid);
  const auto shard
    = link.has_group() ? shard_of(link.conv) : shard_of(link.creator);
  // Retry until the code maps to `shard`. The expected number of attempts
  // equals the number of shards.
  for (unsigned round = 0;; ++round) {
    const auto text = std::to_string(round) + ' ' + seed;
    std::array<unsigned char, invite_code_size> bytes{};
    crypto_generichash(bytes.data(), bytes.size(),
                       reinterpret_cast<const unsigned char*>(text.data()),
                       text.size(), nullptr, 0);
    std::string code;
    for (const auto byte : bytes)
      code.push_back(invite_alphabet[byte % invite_alphabet.size()]);
    if (shard_of_invite(code) == shard)
      return code;
  }
}

stored_secret encrypt_secret(const token_authority& tokens,
                             std::string_view text) {
  return {hash_of_key(text), tokens.encrypt(text)};
}

void decrypt_secret(const token_authority& tokens,
                    const std::optional<stored_secret>& stored,
                    std::string& text) {
  if (stored)
    text = tokens.decrypt(stored->box).value_or(text);
}

bool matches_secret(std::string_view text,
                    const std::optional<stored_secret>& stored,
                    std::string_view clear) {
  const auto given = hash_of_key(text);
  const auto known = stored ? stored->hash : hash_of_key(clear);
  return given.size() == known.size()
         && sodium_memcmp(given.data(), known.data(), given.size()) == 0;
}

} // namespace caucus::auth
