// Parses arbitrary bytes as a URL. Checks that the URL and its origin have the
// same host and port, and that the host as logged allows no log injection.
#include "support/parsed_url.hpp"

#include <cstdint>
#include <cstdlib>

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data,
                                      std::size_t size) {
  using namespace caucus;
  const std::string text{reinterpret_cast<const char*>(data), size};
  (void)resolve_url(text, "https://a.example/b/c");
  if (printable_authority(text).find_first_of(" \r\n\"=/@") != text.npos)
    std::abort();
  const auto url = parse_url(text);
  if (!url || url->has_credentials)
    return 0;
  const auto origin = parse_url(origin_of_url(text));
  if (!origin || origin->host != url->host || origin->port != url->port
      || !url->user.empty() || !url->password.empty()
      || !url->path.starts_with('/'))
    std::abort();
  return 0;
}
