// The address of a store: an absolute path, or
// `s3://BUCKET/PREFIX?endpoint=https://HOST:PORT&region=NAME`. All behind the
// bucket is optional.
#pragma once

#include "model/files/store_layout.hpp"

#include <optional>

namespace caucus::files {

struct bucket_url {
  std::string bucket{};
  std::string prefix{};   // empty, or with a slash before it and none after it
  std::string endpoint{}; // without a path; empty: Amazon's
  std::string region{};

  /// Append an object's name to this.
  [[nodiscard]] std::string http_url() const;
};

[[nodiscard]] inline bool is_bucket(std::string_view url) {
  return url.starts_with("s3://");
}

/// Takes a missing endpoint and region from the usual AWS_ variables. Accepts
/// only characters that need no escaping: libcurl 7.88 does not escape a path
/// before it signs it.
[[nodiscard]] std::optional<bucket_url> parse_bucket_url(std::string_view url);

/// The address in a form that does not depend on the working folder or the
/// environment, so that other nodes can use it. Nothing if it is malformed.
[[nodiscard]] std::optional<std::string> complete_url(std::string_view url);

inline constexpr const char* url_advice
  = "not a directory path or s3://BUCKET[/PREFIX][?endpoint=URL&region=NAME]";

/// With the key from AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, for a bucket.
[[nodiscard]] store_access access_from_environment(std::string url);

/// Empty if the variable is not set.
[[nodiscard]] std::string read_variable(const char* name);

} // namespace caucus::files
