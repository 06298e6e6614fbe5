// Parses S3 responses, and builds the queries of listings.
#pragma once

#include "storage/files/file_store.hpp"
#include "support/expected.hpp"

#include <string_view>
#include <vector>

namespace caucus::files {

struct s3_response {
  /// `missing` only for the error code NoSuchKey, because a proxy or a missing
  /// bucket also causes a 404. Error messages quote only the code, because the
  /// rest of the body may echo the request.
  result content{};
  long status = 0;           // 0 if no complete response has arrived
  bool is_transient = false; // the same request may succeed if it is repeated
  bool names_lock = false;   // the error's message blames Object Lock
};

[[nodiscard]] s3_response read_s3_response(long status, std::string body);

/// Builds the ListObjectsV2 query string for one prefix. It is already sorted
/// and escaped, because libcurl 7.88 signs it verbatim. `next` is the
/// continuation token, which is empty for the first page.
[[nodiscard]] std::string make_list_query(std::string_view prefix,
                                          std::string_view next);

/// One page of a bucket listing.
struct s3_listing {
  std::vector<std::string> names; // relative to the listed directory
  std::string next; // the continuation token; empty on the last page
};

/// Fails if the body is not a listing, or is truncated without a token.
expected<s3_listing> read_s3_listing(std::string_view body,
                                     std::string_view directory);

/// Like `make_list_query`, for ListObjectVersions.
[[nodiscard]] std::string make_versions_query(std::string_view prefix,
                                              const version_cursor& after);

/// A version of an object, or a delete marker.
struct s3_version {
  std::string name; // relative to the listed directory
  std::string id;
  std::string modified; // ISO 8601 in UTC, so it sorts by time
  bool is_marker = false;
  bool is_latest = false;
};

struct s3_versions {
  std::vector<s3_version> versions; // the oldest first
  version_cursor next;              // `key` is empty on the last page
};

/// Fails like `read_s3_listing`.
expected<s3_versions> read_s3_versions(std::string_view body,
                                       std::string_view directory);

} // namespace caucus::files
