// Decides what an answer of an S3 server means.
#pragma once

#include "storage/files/file_store.hpp"

#include <string_view>
#include <vector>

namespace caucus::files {

/// `missing` needs the code NoSuchKey: a proxy or a lost bucket also gives 404.
/// A problem quotes only the code, because the rest may repeat the request.
result read_s3_answer(long status, std::string body);

/// The query of ListObjectsV2 for one folder. It is sorted and escaped, because
/// libcurl 7.88 signs it as it is. `next` is empty for the first page.
[[nodiscard]] std::string make_list_query(std::string_view prefix,
                                          std::string_view next);

/// Adds the names behind `folder`. `next` becomes empty after the last page.
/// False: this is no list, or it does not say how it goes on.
[[nodiscard]] bool read_s3_listing(std::string_view body,
                                   std::string_view folder,
                                   std::vector<std::string>& names,
                                   std::string& next);

} // namespace caucus::files
