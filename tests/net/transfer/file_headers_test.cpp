// Tests the headers of uploads and downloads, and how many may be under way.
#include "net/admission/transfer_slots.hpp"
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

TEST_CASE("a file's name and type reach no header as they are") {
  CHECK(content_disposition(true, "ü\"\n.png")
        == "inline; filename=\"____.png\"; filename*=UTF-8''%c3%bc%22%0a.png");
  CHECK(std::string{inline_type_of("Audio/WebM; codecs=opus")} == "audio/webm");
  CHECK(inline_type_of("image/png, text/html").empty());
}

TEST_CASE("one address cannot take all slots for transfers") {
  constexpr address_key greedy = 1 << 20;
  transfer_slots slots;
  std::size_t held = 0;
  while (slots.acquire(greedy))
    ++held;
  CHECK(held == limits::transfer_share.size / 2);
  slots.release(greedy);
  CHECK(slots.acquire(greedy));
  CHECK(slots.acquire(2 * greedy));
}

TEST_CASE("it takes hundreds of addresses to hold all slots for transfers") {
  transfer_slots slots;
  std::size_t held = 0;
  for (address_key site = 1; site < 300; ++site) {
    const auto before = held;
    while (slots.acquire(site << 20))
      ++held;
    CHECK((held > before || site > 256));
  }
  CHECK(held == limits::transfers_max);
}

} // namespace caucus::net::file_headers_test
