// Parses the parts of HTTP requests, and builds responses and their headers.
#include "net/http/http_message.hpp"

#include "support/encoding/json_writer.hpp"
#include "support/text.hpp"

#include <boost/beast/http/status.hpp>

#include <algorithm>
#include <utility>

namespace caucus::net {

namespace {

/// Browsers omit the scheme's default port in both headers. Proxies may add it.
std::string_view without_default_port(std::string_view host,
                                      std::string_view port) noexcept {
  if (host.ends_with(port))
    host.remove_suffix(port.size());
  return host;
}

/// Only files are cached. Browsers must revalidate those that can change.
std::string cache_rule_of(const http_response& response) {
  if (response.private_for_s != 0)
    return "private, immutable, max-age="
           + std::to_string(response.private_for_s);
  if (response.is_immutable)
    return "public, max-age=31536000, immutable";
  return response.etag.empty() ? "no-store" : "no-cache";
}

/// Beast's reason phrases predate RFC 9110.
std::string_view phrase_of(unsigned status) {
  namespace http = boost::beast::http;
  return http::obsolete_reason(http::int_to_status(status));
}

} // namespace

http_response http_problem(unsigned status, errc code, std::string_view text) {
  http_response result{.status = status,
                       .content_type = "application/problem+json",
                       .retry_after_s
                       = status == 503 || status == 429 ? 1U : 0U};
  if (text.empty())
    text = describe(code);
  result.body = "{";
  json_fields put{result.body};
  put("type", "about:blank");
  put("title", status == 413 ? "Content Too Large" : phrase_of(status));
  put("status", status);
  put("detail", text);
  put("code", to_string(without_reason(code)));
  if (without_reason(code) != code)
    put("reason", to_string(code));
  result.body.push_back('}');
  return result;
}

bool same_origin(std::string_view origin, std::string_view host) noexcept {
  if (origin.empty())
    return true;
  for (auto [scheme, port] :
       {std::pair{"http://", ":80"}, std::pair{"https://", ":443"}}) {
    if (!origin.starts_with(scheme))
      continue;
    origin.remove_prefix(std::string_view{scheme}.size());
    return !host.empty()
           && ascii_lowercase(without_default_port(origin, port))
                == ascii_lowercase(without_default_port(host, port));
  }
  return false; // "null", a browser extension, or a file
}

std::optional<std::string_view>
choose_subprotocol(std::string_view asked) noexcept {
  if (trimmed(asked).empty())
    return std::string_view{};
  while (!asked.empty()) {
    const auto name = trimmed(take_part(asked, ','));
    for (auto known : {json_subprotocol, cbor_subprotocol})
      if (name == known)
        return known;
  }
  return std::nullopt;
}

bool accepts_gzip(std::string_view accept_encoding) noexcept {
  while (!accept_encoding.empty()) {
    auto element = take_part(accept_encoding, ',');
    const auto name = trimmed(take_part(element, ';'));
    if (ascii_lowercase(name) == "gzip") // the rest is like "q=0.5"
      return element.empty()
             || element.find_first_of("123456789") != std::string_view::npos;
  }
  return false;
}

std::string_view bearer_token(std::string_view authorization) noexcept {
  constexpr std::string_view scheme = "bearer ";
  if (ascii_lowercase(authorization.substr(0, scheme.size())) != scheme)
    return {};
  auto token = authorization.substr(scheme.size());
  token.remove_prefix(std::min(token.find_first_not_of(' '), token.size()));
  return token;
}

std::string_view query_field(std::string_view target,
                             std::string_view name) noexcept {
  take_part(target, '?');
  while (!target.empty()) {
    const auto field = take_part(target, '&');
    if (field.starts_with(name) && field.substr(name.size()).starts_with('='))
      return field.substr(name.size() + 1);
  }
  return {};
}

bool query_has(std::string_view target, std::string_view name) {
  take_part(target, '?');
  while (!target.empty())
    if (auto field = take_part(target, '&');
        url_decoded(take_part(field, '=')) == name)
      return true;
  return false;
}

std::optional<std::string> path_decoded(std::string_view text) {
  std::string result;
  for (std::size_t i = 0; i < text.size(); ++i) {
    if (text[i] != '%') {
      result.push_back(text[i]);
      continue;
    }
    const auto digits = text.substr(i + 1, 2);
    const auto byte = parse_number<unsigned char>(digits, 16);
    if (digits.size() < 2 || !byte)
      return std::nullopt;
    result.push_back(static_cast<char>(*byte));
    i += 2;
  }
  return result;
}

std::optional<std::string> url_decoded(std::string_view text) {
  std::string spaced{text};
  std::replace(spaced.begin(), spaced.end(), '+', ' ');
  return path_decoded(spaced);
}

std::string_view method_name(http_method method) noexcept {
  switch (method) {
    case http_method::get: return "GET";
    case http_method::post: return "POST";
    case http_method::put: return "PUT";
    case http_method::del: return "DELETE";
    case http_method::head: return "HEAD";
    case http_method::options: return "OPTIONS";
    case http_method::patch: return "PATCH";
    default: return "";
  }
}

std::string_view path_of(std::string_view target) noexcept {
  return take_part(target, '?');
}

bool is_upload_path(std::string_view target) noexcept {
  const auto path = path_of(target);
  return path == uploads_path
         || (path.starts_with(uploads_path)
             && path[uploads_path.size()] == '/');
}

bool is_download_path(std::string_view target) noexcept {
  return target.starts_with(downloads_prefix);
}

bool fits_path(std::string_view pattern, std::string_view path) noexcept {
  if (std::ranges::count(pattern, '/') != std::ranges::count(path, '/'))
    return false;
  while (!pattern.empty()) {
    const auto expected = take_part(pattern);
    const auto part = take_part(path);
    if (expected.starts_with('{') ? part.empty() : part != expected)
      return false;
  }
  return true;
}

// -- responses ----------------------------------------------------------------

http_response http_bad_method(std::string_view allow) {
  auto result
    = http_problem(405, errc::bad_request, "the method is not allowed");
  result.allow = allow;
  return result;
}

http_response http_no_endpoint() {
  return http_problem(404, errc::bad_request, "no such endpoint");
}

http_response http_text(unsigned status, std::string text) {
  return {.status = status,
          .body = std::move(text),
          .retry_after_s = status == 503 ? 1U : 0U};
}

http_response http_json(std::string body) {
  return {.content_type = "application/json", .body = std::move(body)};
}

http_response http_error(errc code, std::string_view text) {
  if (code == errc::overloaded) // internal code, unknown to clients
    code = errc::unavailable;
  return http_problem(http_status_of(code), code, text);
}

http_response http_limited(std::uint32_t wait_ms) {
  auto result
    = http_error(errc::rate_limited, "too many requests from this IP address");
  result.retry_after_s = seconds_of(wait_ms);
  return result;
}

unsigned http_status_of(errc code) noexcept {
  switch (code) {
    case errc::none: return 200;
    case errc::bad_request:
    case errc::unknown_op:
    case errc::hello_required:
    case errc::already_hello:
    case errc::too_many_members: return 400;
    case errc::bad_token:
    case errc::password_reset:
    case errc::removal_pending:
    case errc::account_removed:
    case errc::token_expired:
    case errc::otp_required:
    case errc::bad_otp:
    case errc::bad_new_otp:
    case errc::bad_credentials: return 401;
    case errc::second_factor_required:
    case errc::login_too_old:
    case errc::muted:
    case errc::slow_mode:
    case errc::not_member:
    case errc::refused:
    case errc::forbidden: return 403;
    case errc::user_not_found:
    case errc::conv_not_found:
    case errc::message_not_found:
    case errc::node_not_found: return 404;
    case errc::user_exists:
    case errc::conflict:
    case errc::gap:
    case errc::closed:
    case errc::upgrade_pending:
    case errc::incompatible:
    case errc::node_taken:
    case errc::node_removed: return 409;
    case errc::cursor_expired: return 410;
    case errc::too_large: return 413;
    case errc::rate_limited:
    case errc::quota_exceeded:
    case errc::too_many_in_flight: return 429;
    case errc::unavailable:
    case errc::overloaded:
    case errc::not_leader:
    case errc::shutting_down: return 503;
    case errc::timeout: return 504;
    case errc::internal: return 500;
  }
  return 500;
}

std::string head_of(const http_response& response, bool keep_alive,
                    const std::vector<http_header>& others) {
  std::string head = "HTTP/1.1 " + std::to_string(response.status);
  head.append(" ").append(phrase_of(response.status)).append("\r\n");
  const auto put = [&head](std::string_view name, std::string_view value) {
    if (!value.empty())
      head.append(name).append(": ").append(value).append("\r\n");
  };
  put("Connection", keep_alive ? "" : "close");
  put("Server", "caucus");
  for (const auto& [name, value] : others)
    put(name, value);
  for (const auto& [name, value] : response.headers)
    put(name, value);
  put("X-Content-Type-Options", "nosniff");
  put("Referrer-Policy", "no-referrer");
  put("Cache-Control", cache_rule_of(response));
  put("Vary", response.etag.empty() ? "" : "Accept-Encoding");
  put("ETag", response.etag);
  put("Allow", response.allow);
  if (response.retry_after_s != 0)
    put("Retry-After", std::to_string(response.retry_after_s));
  put("WWW-Authenticate", response.status == 401 ? "Bearer" : "");
  put("Upgrade", response.status == 426 ? "websocket" : "");
  if (response.status != 204 && response.status != 304) {
    put("Content-Type", response.content_type);
    put("Content-Encoding", response.is_gzipped ? "gzip" : "");
    put("Content-Length",
        std::to_string(response.length.value_or(response.bytes().size())));
  }
  return head.append("\r\n");
}

} // namespace caucus::net
