// Tests the parsing of bucket URLs and S3 responses. `./dev check s3` tests the
// requests.
#include "storage/files/s3_response.hpp"
#include "storage/files/store_url.hpp"

#include <doctest/doctest.h>

#include <ostream>

namespace caucus::files::s3_test {

TEST_CASE("a bucket URL resolves to its endpoint") {
  const auto http
    = [](const char* url) { return parse_bucket_url(url).value().http_url(); };
  CHECK(http("s3://chat/a/b/?endpoint=http://[::1]:9/")
        == "http://[::1]:9/chat/a/b/");
  CHECK(http("s3://chat?endpoint=&region=r")
        == "https://chat.s3.r.amazonaws.com/");
  CHECK(http("s3://123?endpoint=http://a") == "http://a/123/");
  CHECK(http("s3://Old_Name?endpoint=http://a") == "http://a/Old_Name/");
  CHECK(http("s3://a.b?endpoint=&region=r")
        == "https://s3.r.amazonaws.com/a.b/");
}

TEST_CASE("a malformed URL is not treated as a directory") {
  CHECK(complete_url("/a/./b/") == "/a/b");
  for (const std::string url :
       {"", "s3://", "gs://a", "s3:///a", "s3://a:1", "s3://a#b", "s3://a/../b",
        "s3://a/b c", "s3://key:secret@a", "s3://a?regoin=r",
        "s3://a?endpoint=file:///etc"})
    CHECK_MESSAGE(!complete_url(url), url);
}

TEST_CASE("only NoSuchKey says that an object is missing") {
  CHECK(read_s3_response(404, "<Code>NoSuchKey</Code>").code
        == outcome::missing);
  CHECK(read_s3_response(404, "<Code>NoSuchBucket</Code>").code
        == outcome::failed);
  CHECK(read_s3_response(404, "<h1>nginx</h1>").code == outcome::failed);
}

TEST_CASE("a malformed object listing is not treated as complete") {
  CHECK(
    make_list_query("a/b-", "x+=")
    == "?continuation-token=x%2B%3D&delimiter=%2F&list-type=2&prefix=a%2Fb-");
  const std::string page = "<Prefix>a/b-</Prefix><KeyCount>2</KeyCount><Key>a/"
                           "b-1</Key><CommonPrefixes><Prefix>a/b-2/</Prefix></"
                           "CommonPrefixes><IsTruncated>true</IsTruncated>";
  const auto listing = read_s3_listing(
    page + "<NextContinuationToken>n</NextContinuationToken>", "a/");
  REQUIRE(listing);
  CHECK(listing->names == std::vector<std::string>{"b-1", "b-2"});
  CHECK(listing->next == "n");
  CHECK(!read_s3_listing(page, "a/"));
  CHECK(!read_s3_listing("<html>Log in</html>", "a/"));
}

} // namespace caucus::files::s3_test
