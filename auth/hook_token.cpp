// Creates and compares the tokens of incoming hooks.
#include "auth/hook_token.hpp"

#include <array>
#include <sodium.h>

namespace caucus::auth {

std::string new_hook_token(const conv_id& group) {
  std::string token;
  // On average this takes as many rounds as there are shards.
  do {
    std::array<std::uint32_t, hook_token_size> numbers{};
    randombytes_buf(numbers.data(), sizeof numbers);
    token.clear();
    for (const auto number : numbers)
      token.push_back(static_cast<char>('a' + number % 26));
  } while (shard_of_hook(token) != shard_of(group));
  return token;
}

bool is_token_of(const hook_row& hook, std::string_view token) {
  return token.size() == hook.token.size()
         && sodium_memcmp(token.data(), hook.token.data(), token.size()) == 0;
}

} // namespace caucus::auth
