// Tests the headers of uploads and downloads.
#include "net/transfer/file_headers.hpp"

#include <doctest/doctest.h>

namespace caucus::net::file_headers_test {

TEST_CASE("a range is cut to the file") {
  CHECK(read_range("bytes=2-4", 10) == byte_range{2, 5});
  CHECK(read_range("bytes=2-", 10) == byte_range{2, 10});
  CHECK(read_range("bytes=2-18446744073709551615", 10) == byte_range{2, 10});
  CHECK(read_range("bytes=-3", 10) == byte_range{7, 10});
  CHECK(read_range("bytes=-30", 10) == byte_range{0, 10});
  CHECK(read_range("bytes=12-14", 10) == byte_range{10, 10});
}

TEST_CASE("a malformed range, or several, mean the whole file") {
  for (const auto* header :
       {"", "bytes=2", "bytes=-", "bytes=4-2", "lines=1-2", "bytes=0-1,3-4"})
    CHECK_FALSE(read_range(header, 10).has_value());
}

TEST_CASE("an upload's metadata may have unknown keys and empty values") {
  const auto read = read_upload_metadata("other !, filename YS5wbmc=,filetype");
  REQUIRE(read.has_value());
  CHECK(read->filename == "a.png");
  CHECK(read->filetype.empty());
}

TEST_CASE("a file's name and type are sanitised in response headers") {
  CHECK(content_disposition(true, "ü\"\n.png")
        == "inline; filename=\"____.png\"; filename*=UTF-8''%c3%bc%22%0a.png");
  CHECK(std::string{inline_type_of("Audio/WebM; codecs=opus")} == "audio/webm");
  CHECK(inline_type_of("image/png, text/html").empty());
}

} // namespace caucus::net::file_headers_test
