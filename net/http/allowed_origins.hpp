// Decides which pages of other sites may use the node (CORS), and which may
// show its conversations in a frame.
#pragma once

#include "net/http/http_message.hpp"

#include <string>
#include <string_view>
#include <vector>

namespace caucus::net {

/// The origin as browsers write it: in lower case, without the default port.
/// Empty if `text` is none.
[[nodiscard]] std::string origin_in(std::string_view text);

/// The origins that the operator has allowed. With none, only the node's own
/// page may use it. Operators' endpoints are closed to all other origins.
class allowed_origins {
public:
  /// Adds an origin such as `https://app.example:8443` or
  /// `capacitor://localhost`, all subdomains as in `https://*.app.example`, or
  /// `*` for all web pages. Returns false if `text` is none of these.
  [[nodiscard]] bool add(std::string_view text);

  [[nodiscard]] bool has_all() const noexcept { return all_; }

  /// Whether a page from `origin` may log in, or open a WebSocket, at `host`.
  /// True without an origin, because then it is no browser.
  [[nodiscard]] bool may_use(std::string_view origin,
                             std::string_view host) const noexcept;

  /// Whether a page from this other origin may send any request to `target`,
  /// and read the answer.
  [[nodiscard]] bool may_read(std::string_view origin,
                              std::string_view target) const noexcept;

  /// The headers that tell a browser what `may_read` says. `is_preflight`: the
  /// browser asks before it sends the request. The values refer to `origin`.
  [[nodiscard]] std::vector<http_header> headers(std::string_view origin,
                                                 std::string_view target,
                                                 bool is_preflight) const;

  /// The Content-Security-Policy of the answer from `target`. Only embed.html
  /// may be in a frame, and only in pages of these origins.
  [[nodiscard]] std::string_view
  content_policy(std::string_view target) const noexcept;

private:
  [[nodiscard]] bool has(std::string_view origin) const noexcept;

  std::vector<std::string> origins_; // as browsers write them, or with `*.`
  bool all_ = false;
  std::string embed_policy_; // empty: there are no origins
};

} // namespace caucus::net
