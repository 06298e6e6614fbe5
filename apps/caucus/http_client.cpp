// Sends HTTP requests to a node, with libcurl.
#include "apps/caucus/http_client.hpp"

#include "support/trusted_cas.hpp"

#include <curl/curl.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <array>
#include <stdexcept>
#include <system_error>
#include <utility>

namespace caucus::cli {

namespace {

/// Response size limit. A node's responses are far smaller.
constexpr std::size_t response_bytes_max = 8 << 20;

/// libcurl's write callback. Aborts the transfer (returns 0) at the size limit.
std::size_t keep_response(char* bytes, std::size_t, std::size_t count,
                          void* data) {
  auto& response = *static_cast<std::string*>(data);
  if (response.size() + count > response_bytes_max)
    return 0;
  response.append(bytes, count);
  return count;
}

using header_list = std::unique_ptr<curl_slist, decltype(&curl_slist_free_all)>;

void add_header(header_list& headers, const std::string& line) {
  auto* longer = curl_slist_append(headers.get(), line.c_str());
  if (longer == nullptr)
    throw std::bad_alloc{};
  (void)headers.release();
  headers.reset(longer);
}

CURL* make_curl_handle() {
  static const auto started = curl_global_init(CURL_GLOBAL_DEFAULT);
  auto* handle = started == CURLE_OK ? curl_easy_init() : nullptr;
  if (handle == nullptr)
    throw std::runtime_error{"cannot start libcurl"};
  return handle;
}

} // namespace

/// The libcurl handle keeps its connection open between requests.
struct http_client::impl {
  impl(const target& where, clock::time_point until, std::string bearer,
       std::string trusted)
    : host(authority(where)), base(where.base), token(std::move(bearer)),
      ca_file(std::move(trusted)), deadline(until) {
    set(CURLOPT_URL, ((where.tls ? "https://" : "http://") + host).c_str());
    set(CURLOPT_DISALLOW_USERNAME_IN_URL, 1L);
    set(CURLOPT_HTTP_VERSION, static_cast<long>(CURL_HTTP_VERSION_1_1));
    // Ignore `http_proxy` and similar variables, like our WebSocket client.
    // Otherwise a proxy would see the token even in requests to localhost.
    set(CURLOPT_PROXY, "");
    set(CURLOPT_NOSIGNAL, 1L);
    set(CURLOPT_MAXCONNECTS, 1L); // a new connection replaces the old one
    set(CURLOPT_QUICK_EXIT, 1L);  // do not wait for DNS after the deadline
    set(CURLOPT_ERRORBUFFER, error_text.data());
    set(CURLOPT_WRITEFUNCTION, keep_response);
    set(CURLOPT_WRITEDATA, &response);
    if (where.tls)
      set_trust(where);
  }

  template <class Value>
  void set(CURLoption option, Value value) {
    const auto code = curl_easy_setopt(handle.get(), option, value);
    if (code != CURLE_OK)
      throw std::runtime_error{"HTTP request to " + host + ": "
                               + curl_easy_strerror(code)};
  }

  /// Trusts the same certificates as `make_client_tls`.
  void set_trust(const target& where) {
    set(CURLOPT_SSLVERSION, static_cast<long>(CURL_SSLVERSION_TLSv1_2));
    if (where.own) {
      set(CURLOPT_SSL_VERIFYPEER, 0L);
      set(CURLOPT_SSL_VERIFYHOST, 0L);
    } else if (!ca_file.empty()) {
      set(CURLOPT_CAINFO, ca_file.c_str());
      set(CURLOPT_CAPATH, static_cast<const char*>(nullptr));
    } else {
      use_trusted_cas(handle.get());
    }
  }

  void set_body(std::string_view method, const std::string& body) {
    if (body.empty() && (method == "GET" || method == "DELETE"))
      return set(CURLOPT_HTTPGET, 1L); // also clears the previous body
    set(CURLOPT_POSTFIELDSIZE_LARGE, static_cast<curl_off_t>(body.size()));
    set(CURLOPT_POSTFIELDS, body.data());
  }

  http_reply exchange(std::string_view method, const std::string& path,
                      const std::string& body,
                      const std::vector<std::string>& lines) {
    header_list headers{nullptr, curl_slist_free_all};
    // A header without a value removes the one that libcurl would send.
    add_header(headers, "Expect:");
    for (const auto& line : lines)
      add_header(headers, line);
    if (body.empty() || lines.empty())
      add_header(headers, body.empty() ? "Content-Type:"
                                       : "Content-Type: application/json");
    if (!token.empty())
      add_header(headers, "Authorization: Bearer " + token);
    set(CURLOPT_HTTPHEADER, headers.get());
    // Set separately from the URL, in which libcurl would resolve `..`.
    set(CURLOPT_REQUEST_TARGET, (base + path).c_str());
    set(CURLOPT_CUSTOMREQUEST, std::string{method}.c_str());
    set_body(method, body);
    const auto left
      = std::chrono::ceil<std::chrono::milliseconds>(deadline - clock::now());
    set(CURLOPT_TIMEOUT_MS, std::max<long>(left.count(), 1)); // 0: no limit
    set(CURLOPT_FRESH_CONNECT,
        std::exchange(needs_new_connection, false) ? 1L : 0L);
    response.clear();
    if (const auto code = curl_easy_perform(handle.get()); code != CURLE_OK)
      throw std::runtime_error{describe(code)};
    return {static_cast<unsigned>(info(CURLINFO_RESPONSE_CODE)),
            std::move(response)};
  }

  [[nodiscard]] long info(CURLINFO name) const {
    long value = 0;
    curl_easy_getinfo(handle.get(), name, &value);
    return value;
  }

  [[nodiscard]] std::string describe(CURLcode code) const {
    if (code == CURLE_SSL_CACERT_BADFILE && !ca_file.empty())
      return "cannot load CA certificates from " + ca_file
             + ": the file is missing or invalid";
    const bool is_sent = info(CURLINFO_REQUEST_SIZE) > 0;
    return (is_sent ? "HTTP request to " : "cannot connect to ") + host + ": "
           + find_reason(code);
  }

  [[nodiscard]] std::string find_reason(CURLcode code) const {
    const auto number = static_cast<int>(info(CURLINFO_OS_ERRNO));
    if (code == CURLE_COULDNT_CONNECT && number != 0)
      return std::generic_category().message(number);
    if (code == CURLE_WRITE_ERROR)
      return "the response is too large";
    const std::string text = error_text.front() != '\0'
                               ? error_text.data()
                               : curl_easy_strerror(code);
    return code == CURLE_PEER_FAILED_VERIFICATION
             ? "certificate verify failed (" + text + ')'
             : text;
  }

  std::string host;
  std::string base;
  std::string token;
  std::string ca_file;
  clock::time_point deadline;
  bool needs_new_connection = false;
  std::string response;
  std::array<char, CURL_ERROR_SIZE> error_text{};
  // Declared last, because the handle points to the members above.
  std::unique_ptr<CURL, decltype(&curl_easy_cleanup)> handle{make_curl_handle(),
                                                             curl_easy_cleanup};
};

std::string http_reply::problem() const {
  const auto response = nlohmann::json::parse(body, nullptr, false);
  try {
    return response.at("detail").get<std::string>() + " ("
           + response.at("code").get<std::string>() + ')';
  } catch (const nlohmann::json::exception&) {
    return "the node returned HTTP status " + std::to_string(status);
  }
}

http_client::http_client(const target& where, clock::time_point deadline,
                         std::string token, const std::string& ca_file)
  : impl_(std::make_unique<impl>(where, deadline, std::move(token), ca_file)) {}

http_client::~http_client() = default;

http_reply http_client::send(std::string_view method, const std::string& path,
                             std::string body,
                             const std::vector<std::string>& headers) {
  return impl_->exchange(method, path, body, headers);
}

std::string http_client::header(const char* name) const {
  curl_header* found = nullptr;
  const auto code
    = curl_easy_header(impl_->handle.get(), name, 0, CURLH_HEADER, -1, &found);
  return code == CURLHE_OK ? found->value : "";
}

void http_client::set_deadline(clock::time_point deadline) {
  impl_->deadline = deadline;
}

void http_client::disconnect() {
  impl_->needs_new_connection = true;
}

void http_client::set_token(std::string token) {
  impl_->token = std::move(token);
}

} // namespace caucus::cli
