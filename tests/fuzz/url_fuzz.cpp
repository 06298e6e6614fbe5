// Parses arbitrary bytes as a URL. Checks that the URL and its origin have the
// same host and port, and that the host as logged allows no log injection.
#include "support/parsed_url.hpp"
#include "tests/fuzz/target.hpp"

namespace caucus::url_fuzz {

FUZZ_TARGET(url, input) {
  const std::string text{input};
  (void)resolve_url(text, "https://a.example/b/c");
  if (printable_authority(text).find_first_of(" \r\n\"=/@") != text.npos)
    std::abort();
  const auto url = parse_url(text);
  if (!url || url->has_credentials)
    return;
  const auto origin = parse_url(origin_of_url(text));
  if (!origin || origin->host != url->host || origin->port != url->port
      || !url->user.empty() || !url->password.empty()
      || !url->path.starts_with('/'))
    std::abort();
}

} // namespace caucus::url_fuzz
