// Creates the codes of invite links.
#include "auth/invite_code.hpp"

#include <array>
#include <sodium.h>

namespace caucus::auth {

std::string make_invite_code(const token_authority& tokens,
                             const invite_row& link, const std::string& cid) {
  std::string seed(crypto_generichash_BYTES, '\0');
  if (cid.empty())
    randombytes_buf(seed.data(), seed.size());
  else // no id has a space
    seed = tokens.seal("invite", link.creator.value() + ' ' + link.conv.value()
                                   + ' ' + cid);
  const auto shard
    = link.has_group() ? shard_of(link.conv) : shard_of(link.creator);
  // On average this takes as many rounds as there are shards.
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

} // namespace caucus::auth
