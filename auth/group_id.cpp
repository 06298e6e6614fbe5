// Generates unguessable group ids.
#include "auth/group_id.hpp"

#include <array>
#include <sodium.h>
#include <string>

namespace caucus::auth {

namespace {

constexpr std::size_t letters = 22;

} // namespace

conv_id new_group_id() {
  std::string id = "g:";
  for (std::size_t i = 0; i < letters; ++i)
    id.push_back(static_cast<char>('a' + randombytes_uniform(26)));
  return conv_id{std::move(id)};
}

conv_id group_id_for(std::string_view secret, const user_id& user,
                     std::string_view cid) {
  // The secret also signs tokens, so the prefix provides domain separation.
  // The input is unambiguous, because user ids contain no spaces.
  const auto text = "group " + user.value() + ' ' + std::string{cid};
  std::array<unsigned char, letters> bytes{};
  crypto_generichash(
    bytes.data(), bytes.size(),
    reinterpret_cast<const unsigned char*>(text.data()), text.size(),
    reinterpret_cast<const unsigned char*>(secret.data()), secret.size());
  std::string id = "g:";
  for (const auto byte : bytes)
    id.push_back(static_cast<char>('a' + byte % 26));
  return conv_id{std::move(id)};
}

} // namespace caucus::auth
