// What an operation that exists only over HTTP declares, besides its
// `describe`.
#pragma once

#include "model/contract/schemas.hpp"
#include "model/frames/declaration.hpp"

namespace caucus::http_ops {

/// Who may send an operation. An admin must not read direct conversations, so
/// an admin's key gets nothing that leads there: no other key, and no backup.
enum class access : std::uint8_t {
  anybody,
  visitor, // anybody, but not the page of a foreign site (login CSRF)
  user,    // a visitor with a token, which the accounts check
  operators,
  admin_keys,   // and operators
  service_keys, // and operators
  last = service_keys,
};

[[nodiscard]] constexpr bool is_privileged(access sender) noexcept {
  return sender >= access::operators;
}

/// What the sender's address pays.
enum class price : std::uint8_t {
  request,
  login,   // also one of its few logins per minute
  sign_on, // a login, and a slot while it waits for the provider
  last = sign_on,
};

/// Whether the operation leaves a line in the audit log.
enum class logged : std::uint8_t {
  no, // it needs no privilege, or monitors ask all the time and it names nobody
  yes,        // before it runs, with the fields that its `audit` adds
  by_handler, // once that has checked the request, and taken out the secrets
  afterwards, // a login or a change of one's own account: one line
  last = afterwards,
};

struct declaration {
  std::string_view name;
  access sender;
  effect does;
  price cost;
  logged audit;
};

/// Such as `op=key.add key=shop`.
struct audit_line {
  std::string text;

  /// Leaves out an empty value. Quotes one that is no plain id, so that no
  /// request can forge a field or a line.
  void add(std::string_view key, std::string_view value);
};

/// Where a page begins, in a list that is ordered by user.
inline constexpr auto after_user = api::after(limits::user_bytes_max);

} // namespace caucus::http_ops
