// HTTP requests and responses as plain structs, so that the router can be
// tested without a socket, and functions to read and build them.
#pragma once

#include "model/error.hpp"
#include "net/admission/client_address.hpp"
#include "support/text.hpp"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace caucus::net {

/// Converts to whole seconds for the header `Retry-After`, rounded up.
[[nodiscard]] constexpr unsigned seconds_of(std::uint32_t ms) noexcept {
  return ms / 1000 + (ms % 1000 != 0 ? 1 : 0);
}

enum class http_method : std::uint8_t {
  get,
  head,
  post,
  put,
  del,
  options,
  patch,
  other
};

/// The views are valid as long as the parsed request.
struct http_request {
  http_method method = http_method::other;
  std::string_view target; // path and query
  std::string_view host;
  std::string_view origin;        // empty: none
  std::string_view if_none_match; // empty: none
  std::string_view authorization; // empty: none
  std::string_view as;            // `Caucus-User`: the user to act on behalf of
  std::string_view body;
  caller from{};
  std::string_view accept_encoding{};
  bool is_body_cut = false; // the body was truncated
};

/// A response header's name and value.
using http_header = std::pair<std::string_view, std::string_view>;

struct http_response {
  unsigned status = 200;
  std::string_view content_type = "text/plain; charset=utf-8";
  /// The body, unless `file` is set.
  std::string body{};
  /// A body that is embedded in the binary, so it is never copied.
  std::string_view file{};
  std::string_view etag{};    // empty: none
  std::string allow{};        // for 405: the allowed methods
  unsigned retry_after_s = 0; // 0: no header
  bool is_gzipped = false;
  bool is_immutable = false;  // cacheable without revalidation
  unsigned private_for_s = 0; // max-age for `Cache-Control: private`
  /// Additional headers.
  std::vector<std::pair<std::string_view, std::string>> headers{};
  /// The total size of a streamed body. If set, `body` is the first chunk.
  std::optional<std::uint64_t> length{};

  [[nodiscard]] std::string_view bytes() const noexcept {
    return file.empty() ? std::string_view{body} : file;
  }
};

// -- requests -----------------------------------------------------------------

/// The WebSocket subprotocols. Both carry the same objects, in text and binary
/// messages respectively.
inline constexpr std::string_view json_subprotocol = "caucus.v1.json";
inline constexpr std::string_view cbor_subprotocol = "caucus.v1.cbor";

/// Whether the `Origin` header matches the host and port in `Host`. Also true
/// without `Origin`, as for non-browser clients (RFC 6455, section 10.2).
[[nodiscard]] bool same_origin(std::string_view origin,
                               std::string_view host) noexcept;

/// Returns the first supported subprotocol in `asked`, the comma-separated
/// `Sec-WebSocket-Protocol` header. Returns an empty string if the client
/// requested none, and nullopt if it requested only unsupported ones.
[[nodiscard]] std::optional<std::string_view>
choose_subprotocol(std::string_view asked) noexcept;

/// Whether a value of `Accept-Encoding` names gzip with a weight above zero.
[[nodiscard]] bool accepts_gzip(std::string_view accept_encoding) noexcept;

/// Extracts the token from `Bearer TOKEN` (RFC 6750). Empty if there is none.
[[nodiscard]] std::string_view
bearer_token(std::string_view authorization) noexcept;

/// The value of a field in the query, not URL-decoded. Empty if it is absent.
[[nodiscard]] std::string_view query_field(std::string_view target,
                                           std::string_view name) noexcept;

/// Whether the query has the field, even without a value.
[[nodiscard]] bool query_has(std::string_view target, std::string_view name);

/// Percent-decodes a path segment. Returns nothing if it is malformed.
[[nodiscard]] std::optional<std::string> path_decoded(std::string_view text);

/// Decodes `%XX` and `+` in a query (application/x-www-form-urlencoded).
/// Returns nothing if it is malformed.
[[nodiscard]] std::optional<std::string> url_decoded(std::string_view text);

[[nodiscard]] std::string_view method_name(http_method method) noexcept;

/// A request's target without its query.
[[nodiscard]] std::string_view path_of(std::string_view target) noexcept;

inline constexpr std::string_view uploads_path = "/api/v1/uploads";
inline constexpr std::string_view downloads_prefix = "/api/v1/files/";

/// `target` may have a query.
[[nodiscard]] bool is_upload_path(std::string_view target) noexcept;
[[nodiscard]] bool is_download_path(std::string_view target) noexcept;

/// Whether `path` matches `pattern`, where `{name}` matches any one segment.
[[nodiscard]] bool fits_path(std::string_view pattern,
                             std::string_view path) noexcept;

/// Finds the route in `table` that matches `method` and `path`. If there is
/// none, returns null and appends the methods that the path supports to
/// `allowed`.
auto find_resource(const auto& table, http_method method, std::string_view path,
                   std::string& allowed) -> decltype(&table[0]) {
  for (const auto& entry : table) {
    if (!fits_path(entry.path, path))
      continue;
    if (entry.method == method)
      return &entry;
    allowed.append(allowed.empty() ? "" : ", ")
      .append(method_name(entry.method));
  }
  return nullptr;
}

// -- responses ----------------------------------------------------------------

[[nodiscard]] unsigned http_status_of(errc code) noexcept;

/// Builds an RFC 9457 problem document with a `code` field. An empty `text`
/// selects the default message for `code`.
[[nodiscard]] http_response http_error(errc code, std::string_view text);

/// Like `http_error`, with an explicit HTTP status.
[[nodiscard]] http_response http_problem(unsigned status, errc code,
                                         std::string_view text);

/// A 429 response for a throttled IP address, with the retry delay `wait_ms`.
[[nodiscard]] http_response http_limited(std::uint32_t wait_ms);

/// Returns a 405 API error as RFC 9457 problem details. `allow` lists the
/// allowed methods.
[[nodiscard]] http_response http_bad_method(std::string_view allow);

/// Returns a 404 API error as RFC 9457 problem details.
[[nodiscard]] http_response http_no_endpoint();

/// A plain-text response. A 503 includes `Retry-After: 1`.
[[nodiscard]] http_response http_text(unsigned status, std::string text);

/// A 200 response with a JSON body.
[[nodiscard]] http_response http_json(std::string body);

/// Serialises a response's status line and headers, including the final blank
/// line.
[[nodiscard]] std::string head_of(const http_response& response,
                                  bool keep_alive,
                                  const std::vector<http_header>& others);

} // namespace caucus::net
