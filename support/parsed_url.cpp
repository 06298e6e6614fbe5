// Wraps libcurl's URL API.
#include "support/parsed_url.hpp"

#include "support/freed_by.hpp"
#include "support/text.hpp"

#include <curl/curl.h>

#include <algorithm>
#include <memory>

namespace caucus {

namespace {

using url_handle = std::unique_ptr<CURLU, freed_by<&curl_url_cleanup>>;

CURLUcode set_url(const url_handle& handle, const std::string& text,
                  unsigned flags) {
  // Reject control characters here, because libcurl stops at a null byte, and
  // libcurl 8.14 escapes some other control characters.
  if (std::ranges::any_of(text, [](unsigned char byte) { return byte < ' '; }))
    return CURLUE_MALFORMED_INPUT;
  return curl_url_set(handle.get(), CURLUPART_URL, text.c_str(),
                      flags | CURLU_ALLOW_SPACE);
}

std::string url_part(const url_handle& handle, CURLUPart part) {
  char* text = nullptr;
  curl_url_get(handle.get(), part, &text, CURLU_NO_DEFAULT_PORT);
  const std::unique_ptr<char, freed_by<&curl_free>> owned{text};
  return text == nullptr ? "" : text;
}

/// Extracts the components of a URL. `handle` must hold the parsed form of
/// `text`.
expected<parsed_url> read_url(const url_handle& handle, std::string_view text) {
  const auto host = ascii_lowercase(url_part(handle, CURLUPART_HOST));
  // Inspect the original text, because libcurl also accepts one or three
  // slashes after the scheme, and it does not keep the original spelling of the
  // authority.
  auto rest = text.substr(text.find(':') + 1);
  if (host.empty() || !rest.starts_with("//") || rest.starts_with("///"))
    return unexpected{"no host after the scheme"};
  rest.remove_prefix(2);
  rest = rest.substr(0, rest.find_first_of("/?#"));
  const auto at = rest.rfind('@');
  return parsed_url{
    .text = std::string{text},
    .scheme = ascii_lowercase(url_part(handle, CURLUPART_SCHEME)),
    .has_credentials = at != rest.npos,
    .user = url_part(handle, CURLUPART_USER),
    .password = url_part(handle, CURLUPART_PASSWORD),
    .authority = std::string{rest.substr(at + 1)},
    .host = host.starts_with('[') ? host.substr(1, host.size() - 2) : host,
    .zone = url_part(handle, CURLUPART_ZONEID),
    .port = url_part(handle, CURLUPART_PORT),
    .path = url_part(handle, CURLUPART_PATH),
    .query = url_part(handle, CURLUPART_QUERY)};
}

} // namespace

expected<parsed_url> parse_url(std::string_view text) {
  const url_handle handle{curl_url()};
  const auto code = set_url(handle, std::string{text},
                            CURLU_NON_SUPPORT_SCHEME | CURLU_PATH_AS_IS);
  if (code != CURLUE_OK)
    return unexpected{curl_url_strerror(code)};
  return read_url(handle, text);
}

expected<parsed_url> resolve_url(const std::string& link,
                                 const std::string& base) {
  const url_handle handle{curl_url()};
  if (!base.empty())
    set_url(handle, base, 0); // an absolute link needs no valid base
  if (const auto code = set_url(handle, link, CURLU_URLENCODE);
      code != CURLUE_OK)
    return unexpected{curl_url_strerror(code)};
  curl_url_set(handle.get(), CURLUPART_FRAGMENT, nullptr, 0);
  return read_url(handle, url_part(handle, CURLUPART_URL));
}

std::string origin_of_url(std::string_view text) {
  const auto url = parse_url(text);
  return url && !url->has_credentials ? url->scheme + "://" + url->authority
                                      : "";
}

std::string printable_authority(std::string_view text) {
  const auto authority = parse_url(text).value_or({}).authority;
  const auto end = std::ranges::find_if(authority, [](char c) {
    return c <= ' ' || c > 'z' || c == '"' || c == '=';
  });
  return {authority.begin(), end};
}

} // namespace caucus
