// Parses a file store location: an absolute path, or
// `s3://BUCKET/PREFIX?endpoint=https://HOST:PORT&region=NAME`. Everything after
// the bucket name is optional.
#pragma once

#include "model/files/store_layout.hpp"

#include <optional>

namespace caucus::files {

struct bucket_url {
  std::string bucket{};
  std::string prefix{};   // empty, or with a leading but no trailing slash
  std::string endpoint{}; // has no path; empty means Amazon S3
  std::string region{};

  /// Returns the base URL to which object names are appended.
  [[nodiscard]] std::string http_url() const;
};

[[nodiscard]] inline bool is_bucket(std::string_view url) {
  return url.starts_with("s3://");
}

/// Takes a missing endpoint and region from the usual AWS_ variables. Accepts
/// only characters that need no escaping: libcurl 7.88 does not escape a path
/// before it signs it.
[[nodiscard]] std::optional<bucket_url> parse_bucket_url(std::string_view url);

/// Makes a location independent of the working directory and the environment,
/// so that other nodes can use it. Returns nullopt if it is malformed.
[[nodiscard]] std::optional<std::string> complete_url(std::string_view url);

inline constexpr const char* url_advice
  = "not a directory path or s3://BUCKET[/PREFIX][?endpoint=URL&region=NAME]";

/// For a bucket, adds credentials from AWS_ACCESS_KEY_ID and
/// AWS_SECRET_ACCESS_KEY.
[[nodiscard]] store_access access_from_environment(std::string url);

/// Reads an environment variable. Returns an empty string if it is not set.
[[nodiscard]] std::string read_variable(const char* name);

} // namespace caucus::files
