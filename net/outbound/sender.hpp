// Sends HTTP requests to push services, webhooks, identity providers and linked
// sites. Includes no header of libcurl.
#pragma once

#include "model/limits/push.hpp"
#include "support/outbound_proxy.hpp"

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

struct sockaddr;

namespace caucus::outbound {

/// An HTTP request: a POST, unless it says otherwise.
struct request {
  std::string url;
  std::vector<std::string> headers{}; // "Name: value"
  std::string body{};
  /// The service accepts only HTTP/2.
  bool http2 = false;
  bool is_get = false;
  std::chrono::milliseconds timeout = limits::push_timeout;
  /// A longer answer is cut off.
  std::size_t answer_bytes_max = limits::push_answer_bytes_max;
};

struct answer {
  /// The HTTP status. 0 if there was no answer: `text` says why.
  int status = 0;
  /// The service's `Retry-After`, in seconds. 0 if it sent none.
  std::uint32_t retry_after_s = 0;
  /// Requests to this address are not allowed, so do not retry.
  bool forbidden = false;
  std::string text;    // the beginning of the body
  bool is_cut = false; // the body was longer than `answer_bytes_max`
  std::string content_type{};
  std::string location{}; // of a redirect, which the sender never follows
};

using on_answer = std::function<void(answer)>;

/// Thread safe.
class sender {
public:
  virtual ~sender() = default;
  /// Calls `done` at most once, on any thread, and never after the destructor.
  /// The caller must limit its pending requests to limits::push_requests_max.
  virtual void send(request request, on_answer done) = 0;
};

struct sender_options {
  /// Allows addresses of this machine and of private networks, for tests and
  /// for push services that the operator runs. Asked for each request.
  std::function<bool()> private_addresses = [] { return false; };
  outbound_proxy proxy{};
  /// No user can choose a URL.
  bool has_operator_urls = false;
  /// Allows http:// at public addresses too.
  bool allows_plain_http = false;
  /// Denies further IP addresses, given as by `destination_of`. Runs on the
  /// sender's thread before each connection that does not use the proxy.
  std::function<bool(const std::string&)> is_denied
    = [](const std::string&) { return false; };
};

/// Whether a request goes through the proxy. A proxy resolves names itself, so
/// it would lead a user's URL into the private network.
[[nodiscard]] bool uses_proxy(const sender_options& options,
                              const std::string& url);

/// Whether this is an address of the public internet. False for this machine,
/// private networks, links, and tunnels such as 6to4. Also false for ranges
/// that we do not know.
[[nodiscard]] bool is_public(const sockaddr& where) noexcept;

/// The IP address as text. IPv4-mapped and NAT64 addresses give the IPv4
/// address that they lead to. Empty for other address families.
[[nodiscard]] std::string destination_of(const sockaddr& where);

/// In lower case, without port and brackets. Empty if the URL is malformed.
[[nodiscard]] std::string host_of_url(const std::string& url);

/// The domain of the well-known push service at this URL. Empty if it is none.
[[nodiscard]] std::string find_push_service(const std::string& url);

/// Says why requests must not go to this URL, in one line. Empty if they may.
/// Knows private addresses, but not what a name resolves to: the sender checks
/// that.
[[nodiscard]] std::string url_fault(const std::string& url,
                                    bool private_addresses);

struct web_address {
  std::string url{};
  std::string host{}; // in lower case
};

/// Where a link leads, which may be relative to the URL `base`. Nothing unless
/// that is HTTP or HTTPS at its standard port, without a login.
[[nodiscard]] std::optional<web_address>
resolve_link(const std::string& link, const std::string& base = {});

/// Returns a sender with its own thread. Its destructor drops pending requests.
[[nodiscard]] std::unique_ptr<sender> start_sender(sender_options options);

} // namespace caucus::outbound
