// Stores objects in an S3-compatible bucket. libcurl signs the requests.
//
// libcurl 7.88 has two pitfalls. It cannot hash a streamed body, so we set
// x-amz-content-sha256, which also makes the server verify the content. It also
// includes suppressed headers, such as `Expect:`, in the signature.
#include "model/limits/file_store.hpp"
#include "storage/files/digest.hpp"
#include "storage/files/object_store.hpp"
#include "storage/files/s3_response.hpp"
#include "storage/files/store_url.hpp"
#include "support/freed_by.hpp"
#include "support/memory_guard.hpp"
#include "support/parsed_url.hpp"

#include <curl/curl.h>

#include <algorithm>
#include <cstdio>
#include <mutex>

namespace caucus::files {

namespace {

using curl_handle = std::unique_ptr<CURL, freed_by<&curl_easy_cleanup>>;
using input_stream = std::unique_ptr<std::FILE, freed_by<&std::fclose>>;

constexpr std::size_t error_bytes_max = 16 * 1024;
constexpr std::size_t listing_bytes_max = 4 * 1024 * 1024; // 1,000 names

struct s3_call {
  const char* method;
  std::string name;
  std::string sha256 = sha256_hex("");
  std::FILE* upload = nullptr;
  std::uint64_t upload_bytes = 0;
  std::string range{};
  std::string query{}; // set only for bucket-level requests
  std::size_t response_bytes_max = error_bytes_max;
  // The remaining fields hold the HTTP response.
  long status = 0;
  std::string body{};
};

std::size_t append_response(char* bytes, std::size_t, std::size_t size,
                            void* context) {
  auto& call = *static_cast<s3_call*>(context);
  if (call.body.size() + size > call.response_bytes_max)
    return 0; // aborts the transfer
  call.body.append(bytes, size);
  return size;
}

int abort_if_stopping(void* stopping, curl_off_t, curl_off_t, curl_off_t,
                      curl_off_t) {
  return *static_cast<const std::atomic<bool>*>(stopping) ? 1 : 0;
}

long in_seconds(std::chrono::seconds time) {
  return time.count();
}

/// Whether a healthy bucket responds with this HTTP status. 416 means that a
/// read starts beyond the object's end.
bool is_expected(long status) {
  return status / 100 == 2 || status == 404 || status == 416;
}

class bucket_store final : public object_store {
public:
  bucket_store(const store_access& access, const std::atomic<bool>& stopping,
               outbound_proxy proxy)
    : object_store(access.url), parts_(parse_bucket_url(access.url)),
      key_(access.key_id.empty() ? access_from_environment(access.url)
                                 : access),
      stopping_(stopping), proxy_(std::move(proxy)) {}

  result put(const std::string& name, const local_file& source) override {
    const input_stream in{std::fopen(source.path.c_str(), "rbe")};
    return upload({"PUT", name, source.sha256, in.get(), source.size});
  }

  result write(const std::string& name, const std::string& text) override {
    auto* buffer = const_cast<char*>(text.data()); // the stream is read-only
    const input_stream in{::fmemopen(buffer, text.size(), "rb")};
    return upload({"PUT", name, sha256_hex(text), in.get(), text.size()});
  }

  result read(const std::string& name, std::uint64_t offset,
              std::size_t length) override {
    const auto last = offset + std::max<std::size_t>(length, 1) - 1;
    s3_call call{"GET", name};
    call.range = std::to_string(offset) + '-' + std::to_string(last);
    call.response_bytes_max = std::max(length, error_bytes_max);
    auto found = perform(call);
    if (call.status == 416) // the object ends before `offset`
      return {};
    if (found.ok() && call.status != 206 && offset != 0)
      return failure(url() + ": the server does not support range requests");
    found.bytes.resize(std::min(found.bytes.size(), length));
    return found;
  }

  result remove(const std::string& name) override {
    s3_call call{"DELETE", name};
    auto removed = perform(call);
    return removed.code == outcome::missing ? result{} : removed;
  }

  result list(const std::string& directory, const std::string& prefix,
              std::vector<std::string>& names) override {
    const auto path
      = (parts_.value_or(bucket_url{}).prefix + '/' + directory).substr(1);
    std::string next;
    do {
      s3_call call{"GET", {}};
      call.query = make_list_query(path + prefix, next);
      call.response_bytes_max = listing_bytes_max;
      const auto page = perform(call);
      if (!page.ok())
        return failure(page.problem);
      auto listing = read_s3_listing(page.bytes, path);
      if (!listing)
        return failure(url() + ": " + listing.error());
      next = listing->next;
      try {
        for (auto& name : listing->names)
          push_checked(names, std::move(name));
      } catch (const memory_shortage& error) {
        return failure(url() + ": " + error.what());
      }
    } while (!next.empty());
    return {};
  }

private:
  result upload(s3_call call) {
    if (call.upload == nullptr)
      return failure("cannot open the local copy of " + call.name);
    auto stored = perform(call);
    return stored.ok() ? result{} : failure(std::move(stored.problem));
  }

  result perform(s3_call& call) {
    if (!parts_)
      return failure(url() + ": " + url_advice);
    if (key_.key_id.empty() || key_.secret.empty())
      return failure(url()
                     + ": set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY");
    auto curl = take_handle();
    const std::unique_ptr<curl_slist, freed_by<&curl_slist_free_all>> headers{
      curl_slist_append(nullptr,
                        ("x-amz-content-sha256: " + call.sha256).c_str())};
    if (!curl || !headers)
      return failure("libcurl is out of memory");
    curl_easy_setopt(curl.get(), CURLOPT_HTTPHEADER, headers.get());
    set_connection(curl.get());
    set_request(curl.get(), call);
    const auto code = curl_easy_perform(curl.get());
    curl_easy_getinfo(curl.get(), CURLINFO_RESPONSE_CODE, &call.status);
    long proxy_status = 0;
    curl_easy_getinfo(curl.get(), CURLINFO_HTTP_CONNECTCODE, &proxy_status);
    if (code == CURLE_OK && is_expected(call.status))
      keep_handle(std::move(curl));
    else
      close_idle_handles();
    auto response = code == CURLE_OK
                      ? read_s3_response(call.status, std::move(call.body))
                      : failure(curl_easy_strerror(code));
    if (code != CURLE_OK && uses_proxy())
      response.problem = describe_proxy_failure(response.problem, proxy_status);
    if (!response.ok())
      response.problem = url() + ": " + response.problem;
    return response;
  }

  void set_connection(CURL* curl) const {
    const auto stall_s = in_seconds(limits::store_stall_max);
    curl_easy_setopt(curl, CURLOPT_CONNECTTIMEOUT, stall_s);
    curl_easy_setopt(curl, CURLOPT_LOW_SPEED_TIME, stall_s);
    curl_easy_setopt(curl, CURLOPT_LOW_SPEED_LIMIT, 1L);
    curl_easy_setopt(curl, CURLOPT_TIMEOUT, in_seconds(limits::store_call_max));
    curl_easy_setopt(curl, CURLOPT_NOSIGNAL, 1L);
    // After a timeout, do not wait for a pending DNS lookup to finish.
    curl_easy_setopt(curl, CURLOPT_QUICK_EXIT, 1L);
    curl_easy_setopt(curl, CURLOPT_NOPROGRESS, 0L);
    curl_easy_setopt(curl, CURLOPT_XFERINFOFUNCTION, abort_if_stopping);
    curl_easy_setopt(curl, CURLOPT_XFERINFODATA, &stopping_);
    // OpenSSL reads these variables, but libcurl does not.
    if (const auto file = read_variable("SSL_CERT_FILE"); !file.empty())
      curl_easy_setopt(curl, CURLOPT_CAINFO, file.c_str());
    if (const auto directory = read_variable("SSL_CERT_DIR");
        !directory.empty())
      curl_easy_setopt(curl, CURLOPT_CAPATH, directory.c_str());
  }

  [[nodiscard]] bool uses_proxy() const {
    return proxy_.is_used_for(
      parse_url(parts_->http_url()).value_or({}).bracketed_host());
  }

  void set_request(CURL* curl, s3_call& call) const {
    auto place = *parts_;
    if (!call.query.empty())
      place.prefix.clear();
    const auto address = place.http_url() + call.name + call.query;
    const auto scope = "aws:amz:" + parts_->region + ":s3";
    curl_easy_setopt(curl, CURLOPT_URL, address.c_str());
    if (!proxy_.url.empty()) {
      curl_easy_setopt(curl, CURLOPT_PROXY,
                       uses_proxy() ? proxy_.url.c_str() : "");
      curl_easy_setopt(curl, CURLOPT_NOPROXY, "");
    }
    curl_easy_setopt(curl, CURLOPT_CUSTOMREQUEST, call.method);
    curl_easy_setopt(curl, CURLOPT_USERAGENT, "caucus");
    curl_easy_setopt(curl, CURLOPT_AWS_SIGV4, scope.c_str());
    curl_easy_setopt(curl, CURLOPT_USERNAME, key_.key_id.c_str());
    curl_easy_setopt(curl, CURLOPT_PASSWORD, key_.secret.c_str());
    curl_easy_setopt(curl, CURLOPT_WRITEFUNCTION, append_response);
    curl_easy_setopt(curl, CURLOPT_WRITEDATA, &call);
    if (!call.range.empty())
      curl_easy_setopt(curl, CURLOPT_RANGE, call.range.c_str());
    if (call.upload == nullptr)
      return;
    curl_easy_setopt(curl, CURLOPT_UPLOAD, 1L);
    curl_easy_setopt(curl, CURLOPT_READDATA, call.upload);
    curl_easy_setopt(curl, CURLOPT_INFILESIZE_LARGE,
                     static_cast<curl_off_t>(call.upload_bytes));
  }

  curl_handle take_handle() {
    static const bool has_curl
      = curl_global_init(CURL_GLOBAL_DEFAULT) == CURLE_OK;
    const std::lock_guard lock{mutex_};
    if (idle_.empty())
      return curl_handle{has_curl ? curl_easy_init() : nullptr};
    auto curl = std::move(idle_.back());
    idle_.pop_back();
    return curl;
  }

  void keep_handle(curl_handle curl) {
    curl_easy_reset(curl.get());
    const std::lock_guard lock{mutex_};
    idle_.push_back(std::move(curl));
  }

  /// After a failure, the bucket may have another address. Each handle caches
  /// the old one, and libcurl reuses an HTTP/2 connection even if its requests
  /// time out.
  void close_idle_handles() {
    std::vector<curl_handle> closed; // destroyed after the lock is released
    const std::lock_guard lock{mutex_};
    closed.swap(idle_);
  }

  const std::optional<bucket_url> parts_;
  const store_access key_;
  const std::atomic<bool>& stopping_;
  const outbound_proxy proxy_;
  std::mutex mutex_;
  /// Idle handles with keep-alive connections, at most one per calling thread.
  std::vector<curl_handle> idle_;
};

} // namespace

object_store_ptr open_bucket(const store_access& access,
                             const std::atomic<bool>& stopping,
                             const outbound_proxy& proxy) {
  return std::make_shared<bucket_store>(access, stopping, proxy);
}

object_store_ptr open_store(const std::string& url,
                            const std::atomic<bool>& stopping,
                            const outbound_proxy& proxy) {
  return is_bucket(url) ? open_bucket({url}, stopping, proxy)
                        : open_directory(url);
}

} // namespace caucus::files
