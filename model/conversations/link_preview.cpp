// Checks whether a message's text contains the URL of its link preview.
#include "model/conversations/link_preview.hpp"

#include "support/encoding/json_view.hpp"

namespace caucus {

namespace {

/// Whether a URL ends where `rest` begins. The URL may be followed only by
/// punctuation, and then whitespace, a bracket, a quote or a non-ASCII
/// character.
bool ends_link(std::string_view rest) {
  const auto next = rest.find_first_not_of(".,;:!?'*_~`([{");
  if (next == std::string_view::npos)
    return true;
  const auto byte = static_cast<unsigned char>(rest[next]);
  return byte <= ' ' || byte >= 0x80
         || std::string_view{")]}<>\""}.find(rest[next])
              != std::string_view::npos;
}

bool begins_link(std::string_view before) {
  return before.empty()
         || std::string_view{"/=?&#@"}.find(before.back())
              == std::string_view::npos;
}

/// Checks only the first few occurrences of `link`, to keep the run time
/// linear.
bool has_typed_link(std::string_view text, std::string_view link) {
  constexpr int matches_max = 8;
  auto at = text.find(link);
  for (int i = 0; i < matches_max && at != std::string_view::npos; ++i) {
    if (begins_link(text.substr(0, at))
        && ends_link(text.substr(at + link.size())))
      return true;
    at = text.find(link, at + link.size());
  }
  return false;
}

} // namespace

bool has_link(std::string_view body, std::string_view url) {
  const auto text = json_view::parse(body)["text"].text();
  constexpr std::string_view scheme = "https://";
  return has_typed_link(text, url)
         || (url.starts_with("https://www.")
             && has_typed_link(text, url.substr(scheme.size())));
}

} // namespace caucus
