// Counts rejected tokens by reason, for operators. Clients are not given the
// reason, only `bad_token`.
#pragma once

#include <array>
#include <atomic>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <utility>

namespace caucus::auth {

/// Why a token was rejected.
enum class token_fault : std::uint8_t {
  malformed,
  issuer,
  signature,
  audience,
  user,
  not_before,
  expired,
  role,  // a user token used as an operator token, or vice versa
  ended, // revoked
  owner, // the account uses another issuer or a password
  key,   // unknown API key
};

/// The metric label for each `token_fault`, in enum order.
inline constexpr std::array<std::string_view, 11> token_fault_names{
  "malformed", "iss",  "signature", "aud",   "user", "nbf",
  "exp",       "role", "ended",     "owner", "key"};

struct token_rejection {
  token_fault fault = token_fault::malformed;
  /// The log message. It may quote configuration options, but never the token,
  /// whose contents an attacker controls.
  std::string why{};
  /// Set if the token may be signed with a key that is new at this URL.
  std::string jwks_url{};
};

/// Counts rejected tokens and passes each reason to a listener. Thread safe.
class token_rejections {
public:
  using listener = std::function<void(const token_rejection&)>;

  explicit token_rejections(listener say = {}) : say_(std::move(say)) {}

  void add(const token_rejection& rejection) {
    counts_[static_cast<std::size_t>(rejection.fault)].fetch_add(
      1, std::memory_order_relaxed);
    if (say_)
      say_(rejection);
  }

  [[nodiscard]] std::uint64_t count(token_fault fault) const noexcept {
    return counts_[static_cast<std::size_t>(fault)].load(
      std::memory_order_relaxed);
  }

private:
  std::array<std::atomic<std::uint64_t>, token_fault_names.size()> counts_{};
  const listener say_;
};

} // namespace caucus::auth
