// Parses S3 responses.
#pragma once

#include "storage/files/file_store.hpp"
#include "support/expected.hpp"

#include <string_view>
#include <vector>

namespace caucus::files {

/// Returns `missing` only for the error code NoSuchKey, because a proxy or a
/// missing bucket also causes a 404. Error messages quote only the code,
/// because the rest of the body may echo the request.
result read_s3_response(long status, std::string body);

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

} // namespace caucus::files
