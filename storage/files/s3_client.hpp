// Sends signed requests to one S3 bucket, and retries transient errors.
#pragma once

#include "model/files/store_layout.hpp"
#include "storage/files/s3_response.hpp"
#include "storage/files/store_url.hpp"
#include "support/outbound_proxy.hpp"

#include <atomic>
#include <chrono>
#include <cstdio>
#include <memory>
#include <mutex>

namespace caucus::files {

/// Every request must be idempotent.
struct s3_request {
  const char* method = "GET";
  std::string name{};  // below the URL's prefix; empty for the bucket itself
  std::string query{}; // sorted and escaped, with its `?`
  std::string range{};
  std::size_t response_bytes_max = 0; // error responses always fit
  std::FILE* upload = nullptr;        // seekable
  std::uint64_t upload_bytes = 0;
  std::string upload_sha256{};
};

/// Blocking and thread safe. Requests fail once `stopping` is set.
class s3_client {
public:
  s3_client(const store_access& access, const std::atomic<bool>& stopping,
            outbound_proxy proxy);

  /// Returns the last attempt's response. Errors begin with the bucket's URL.
  [[nodiscard]] s3_response send(const s3_request& request);

  /// The key of the object `name`, as listings show it.
  [[nodiscard]] std::string make_key(std::string_view name) const;

  /// Whether any response has had a version id or a delete marker.
  [[nodiscard]] bool has_seen_versions() const noexcept {
    return has_seen_versions_;
  }

private:
  struct close_handle {
    void operator()(void* curl) const noexcept;
  };
  using curl_handle = std::unique_ptr<void, close_handle>;
  struct attempt;

  [[nodiscard]] s3_response send_with_retries(const s3_request& request);
  [[nodiscard]] s3_response send_once(attempt& call);
  void set_connection(void* curl, attempt& call) const;
  void set_request(void* curl, attempt& call) const;
  [[nodiscard]] bool uses_proxy() const;
  void sleep_unless_stopping(std::chrono::milliseconds time) const;

  [[nodiscard]] curl_handle take_handle();
  void keep_handle(curl_handle curl);
  void close_idle_handles();

  const std::string url_;
  const std::optional<bucket_url> parts_;
  const store_access key_;
  const std::atomic<bool>& stopping_;
  const outbound_proxy proxy_;
  std::atomic<bool> has_seen_versions_{false};
  std::atomic<bool> is_in_outage_{
    false}; // the last request used up its retries
  std::mutex mutex_;
  /// Idle handles with keep-alive connections, at most one per calling thread.
  std::vector<curl_handle> idle_;
};

} // namespace caucus::files
