// Selects the web client's failover URLs, and adds them to its
// Content-Security-Policy.
#include "net/http/other_nodes.hpp"

#include "model/limits.hpp"
#include "net/http/allowed_origins.hpp"
#include "net/http/http_message.hpp"
#include "support/parsed_url.hpp"

#include <algorithm>

namespace caucus::net {

namespace {

/// Returns the URL's origin, or an empty string if a Content-Security-Policy
/// cannot express it, as with an IPv6 literal.
std::string policy_origin(std::string_view url) {
  return origin_in(origin_of_url(url));
}

} // namespace

other_nodes::other_nodes(const std::vector<std::string>& client_urls,
                         std::string_view host) {
  if (client_urls.empty())
    return;
  const auto own = policy_origin(client_urls.front());
  if (own.empty() || !same_origin(own, host))
    return;
  // Require the same scheme, so that an HTTPS page never sends its token in
  // plaintext.
  const auto scheme = own.substr(0, own.find("//"));
  for (const auto& url : client_urls)
    if (url != client_urls.front() && policy_origin(url).starts_with(scheme))
      urls_.push_back(url);
}

bool other_nodes::has_origin(std::string_view origin) const {
  return std::ranges::any_of(urls_, [origin](const std::string& url) {
    return policy_origin(url) == origin;
  });
}

std::vector<std::string> other_nodes::fallback_urls() const {
  std::vector<std::string> found;
  for (const auto& url : urls_)
    if (found.size() < limits::page_other_nodes_max
        && std::ranges::count(found, url) == 0)
      found.push_back(url);
  return found;
}

std::string other_nodes::extend_policy(std::string policy) const {
  std::string origins;
  std::string sources;
  for (const auto& url : fallback_urls()) {
    const auto origin = policy_origin(url);
    const auto behind_http = origin.substr(std::string_view{"http"}.size());
    origins += ' ' + origin;
    sources += ' ' + origin + " ws" + behind_http;
  }
  for (const std::string_view rule : {"img-src 'self'", "media-src 'self'"})
    if (const auto start = policy.find(rule); start != std::string::npos)
      policy.insert(start + rule.size(), origins);
  return sources.empty() ? policy : policy + "; connect-src 'self'" + sources;
}

} // namespace caucus::net
