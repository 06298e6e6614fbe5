// Metadata of HTTP-only operations: access level, rate-limit cost and auditing.
#pragma once

#include "model/contract/schemas.hpp"
#include "model/frames/declaration.hpp"

namespace caucus::http_ops {

/// Who may call an operation. Admins must not read direct conversations, so an
/// admin API key can neither create other keys nor run backups.
enum class access : std::uint8_t {
  anybody,
  visitor, // anyone, except disallowed origins (prevents login CSRF)
  user,    // like `visitor`, but requires a user's token
  operators,
  admin_keys,   // admin API keys and operators
  service_keys, // service API keys and operators
  last = service_keys,
};

[[nodiscard]] constexpr bool is_privileged(access sender) noexcept {
  return sender >= access::operators;
}

/// The per-IP limits that an operation counts against.
enum class rate_class : std::uint8_t {
  request,
  login, // also the login rate limit
  sso,   // like `login`, plus the limit on concurrent SSO requests
  last = sso,
};

/// Whether and when the operation is written to the audit log.
enum class logged : std::uint8_t {
  no,         // unprivileged, or polled by monitoring and free of user data
  yes,        // before it runs, with the fields from its `audit` method
  by_handler, // by the handler, after validation and redaction
  afterwards, // once, on completion: logins and changes to one's own account
  /// Like `yes`, for an operation that grants access: it runs only once its
  /// record is on disk. Its `serve` must return a task.
  grant,
  last = grant,
};

struct declaration {
  std::string_view name;
  access sender;
  effect does;
  rate_class cost;
  logged audit;
};

/// An audit log line, such as `op=key.add key=shop`.
struct audit_line {
  std::string text;

  /// Omits an empty value. Quotes any value that is not a plain id, to prevent
  /// log injection.
  void add(std::string_view key, std::string_view value);
};

/// The pagination cursor for lists that are sorted by user id.
inline constexpr auto after_user = api::after(limits::user_bytes_max);

} // namespace caucus::http_ops
