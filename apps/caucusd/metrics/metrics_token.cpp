// Reads and checks the token of `--metrics-token-file`.
#include "apps/caucusd/metrics/metrics_token.hpp"

#include "auth/key_registry.hpp"
#include "model/limits.hpp"
#include "support/file.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace caucus::node {

expected<void> metrics_token::load(const std::filesystem::path& file) {
  // Errors omit the path, in case the operator passed the token itself by
  // mistake.
  std::error_code error;
  const auto size = std::filesystem::file_size(file, error);
  if (error || ::access(file.c_str(), R_OK) != 0)
    return unexpected{
      "--metrics-token-file must name a file that the node can read"};
  auto token = size <= limits::token_bytes_max ? read_whole_file(file.string())
                                               : std::string{};
  constexpr auto white_space = " \t\r\n";
  token.erase(token.find_last_not_of(white_space) + 1);
  token.erase(0, token.find_first_not_of(white_space));
  if (token.size() < limits::metrics_token_bytes_min
      || std::ranges::any_of(token, [](char c) { return c <= ' ' || c > '~'; }))
    return unexpected{fmt::format(
      "--metrics-token-file must contain one token of {} to {} ASCII "
      "characters without whitespace; generate one with `openssl rand -hex 32`",
      limits::metrics_token_bytes_min, limits::token_bytes_max)};
  const std::lock_guard guard{mutex_};
  hash_ = auth::hash_of_key(token);
  return {};
}

bool metrics_token::accepts(std::string_view token) const {
  const auto hash = auth::hash_of_key(token);
  const std::lock_guard guard{mutex_};
  return hash == hash_;
}

} // namespace caucus::node
