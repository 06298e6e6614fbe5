// Parses S3 responses.
#include "storage/files/s3_response.hpp"

#include "support/encoding/url.hpp"

#include <algorithm>
#include <cctype>
#include <string_view>

namespace caucus::files {

namespace {

std::string error_code_in(std::string_view body) {
  constexpr std::string_view tag = "<Code>";
  constexpr std::size_t code_bytes_max = 64;
  const auto start = body.find(tag);
  if (start == body.npos)
    return {};
  const auto rest = body.substr(start + tag.size(), code_bytes_max);
  return {rest.begin(), std::ranges::find_if(rest, [](unsigned char c) {
            return std::isalnum(c) == 0;
          })};
}

/// Returns the contents of all `name` elements. XML entities are not decoded,
/// because our object names need none.
std::vector<std::string_view> find_elements(std::string_view xml,
                                            const std::string& name) {
  std::vector<std::string_view> found;
  const auto tag = '<' + name + '>';
  for (auto at = xml.find(tag); at != xml.npos; at = xml.find(tag)) {
    xml.remove_prefix(at + tag.size());
    found.push_back(xml.substr(0, xml.find("</" + name + '>')));
  }
  return found;
}

} // namespace

std::string make_list_query(std::string_view prefix, std::string_view next) {
  return (next.empty() ? "?" : "?continuation-token=" + url_encoded(next) + '&')
         + "delimiter=%2F&list-type=2&prefix=" + url_encoded(prefix);
}

expected<s3_listing> read_s3_listing(std::string_view body,
                                     std::string_view directory) {
  auto paths = find_elements(body, "Key");
  for (const auto subdirectory : find_elements(body, "CommonPrefixes"))
    for (const auto path : find_elements(subdirectory, "Prefix"))
      paths.push_back(path.substr(0, path.size() - 1));
  s3_listing listing;
  for (const auto path : paths)
    if (path.starts_with(directory) && path != directory)
      listing.names.emplace_back(path.substr(directory.size()));
  const auto truncated = find_elements(body, "IsTruncated");
  const auto tokens = find_elements(body, "NextContinuationToken");
  const bool is_last = !truncated.empty() && truncated.front() == "false";
  if (is_last)
    return listing;
  if (tokens.empty() || tokens.front().empty())
    return unexpected{"the server's object listing is malformed"};
  listing.next = tokens.front();
  return listing;
}

result read_s3_response(long status, std::string body) {
  if (status == 200 || status == 204 || status == 206)
    return {.bytes = std::move(body)};
  const auto code = error_code_in(body);
  auto problem = "HTTP " + std::to_string(status);
  if (!code.empty())
    problem.append(" ").append(code);
  if (status == 403)
    problem += " (check the access key, its permissions and the system clock)";
  if (status == 301 || code == "AuthorizationHeaderMalformed")
    problem += " (check the region)";
  return {status == 404 && code == "NoSuchKey" ? outcome::missing
                                               : outcome::failed,
          std::move(problem)};
}

} // namespace caucus::files
