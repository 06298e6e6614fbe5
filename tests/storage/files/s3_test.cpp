// Tests the parsing of bucket URLs and S3 responses. `./dev check s3` tests the
// requests.
#include "storage/files/retry_schedule.hpp"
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

s3_response read_error(long status, const std::string& code,
                       const std::string& message = {}) {
  return read_s3_response(status, "<Error><Code>" + code + "</Code><Message>"
                                    + message + "</Message></Error>");
}

TEST_CASE("only NoSuchKey says that an object is missing") {
  CHECK(read_error(404, "NoSuchKey").content.code == outcome::missing);
  CHECK(read_error(404, "NoSuchBucket").content.code == outcome::failed);
  for (const auto* body :
       {"", "<h1>nginx</h1>", "<Error><!-- <Code>NoSuchKey</Code> --></Error>",
        "<!DOCTYPE a [<!ENTITY b 'c'>]><Error><Code>NoSuchKey</Code></Error>"})
    CHECK(read_s3_response(404, body).content.code == outcome::failed);
}

TEST_CASE("server errors and throttling are transient") {
  for (const long status : {408, 429, 500, 502, 503, 504})
    CHECK(read_s3_response(status, "<html>").is_transient);
  CHECK(read_error(400, "RequestTimeout").is_transient);
  CHECK(read_error(409, "OperationAborted").is_transient);
  for (const long status : {200, 301, 400, 403, 404, 416, 501, 507})
    CHECK(!read_error(status, "Other").is_transient);
}

TEST_CASE("Object Lock is told from a missing permission") {
  CHECK(read_error(403, "AccessDenied", "protected by object lock").names_lock);
  CHECK(read_error(400, "InvalidRequest", "is WORM protected").names_lock);
  CHECK(!read_error(403, "AccessDenied", "arn:aws:s3:::blocks").names_lock);
}

TEST_CASE("retries are limited in number and in time") {
  using std::chrono::milliseconds;
  for (std::uint64_t random = 0; random < 2000; ++random)
    for (const milliseconds attempt_time :
         {milliseconds{0}, milliseconds{900}, milliseconds{300'000}}) {
      retry_schedule retries{limits::bucket_attempts_max};
      auto now = attempt_time;
      unsigned attempts = 1;
      for (; const auto pause = retries.after_failure(now, random);
           now += attempt_time, ++attempts) {
        now += *pause;
        REQUIRE(*pause >= limits::bucket_backoff_first / 2);
        REQUIRE(now <= attempt_time + limits::bucket_retry_window);
      }
      REQUIRE(attempts >= (attempt_time.count() == 0 ? 8 : 2));
      REQUIRE(attempts <= limits::bucket_attempts_max);
    }
}

TEST_CASE("a malformed object listing is not treated as complete") {
  CHECK(
    make_list_query("a/b-", "x+=")
    == "?continuation-token=x%2B%3D&delimiter=%2F&list-type=2&prefix=a%2Fb-");
  const std::string page
    = "<ListBucketResult xmlns='http://s3.amazonaws.com/doc/2006-03-01/'>"
      "<Prefix>a/b-</Prefix><Contents><Key>a/b-1</Key></Contents>"
      "<CommonPrefixes><Prefix>a/b-2/</Prefix></CommonPrefixes>";
  const std::string truncated = "<IsTruncated>true</IsTruncated>";
  const std::string end = "</ListBucketResult>";
  const auto listing = read_s3_listing(
    page + truncated + "<NextContinuationToken>n&amp;</NextContinuationToken>"
      + end,
    "a/");
  REQUIRE(listing);
  CHECK(listing->names == std::vector<std::string>{"b-1", "b-2"});
  CHECK(listing->next == "n&");
  CHECK(!read_s3_listing(page + truncated + end, "a/"));
  CHECK(!read_s3_listing(page + "<IsTruncated>false</IsTruncated>", "a/"));
  CHECK(!read_s3_listing("<html>Log in</html>", "a/"));
}

TEST_CASE("a listing of versions is read oldest first") {
  CHECK(make_versions_query("a/", {"a/b", "v+"})
        == "?delimiter=%2F&key-marker=a%2Fb&prefix=a%2F&version-id-marker=v%2B&"
           "versions=");
  const std::string entries
    = "<ListVersionsResult><IsTruncated>true</IsTruncated>"
      "<DeleteMarker><Key>a/b</Key><VersionId>2</VersionId><IsLatest>true"
      "</IsLatest><LastModified>2026-02</LastModified></DeleteMarker>"
      "<Version><Key>a/b</Key><VersionId>1</VersionId><IsLatest>false"
      "</IsLatest><LastModified>2026-01</LastModified></Version>"
      "<Version><Key>a/without-id</Key></Version>";
  const std::string end = "</ListVersionsResult>";
  const auto page = read_s3_versions(
    entries + "<NextKeyMarker>a/b</NextKeyMarker>" + end, "a/");
  REQUIRE(page);
  REQUIRE(page->versions.size() == 2);
  const auto& old = page->versions[0];
  CHECK((old.name == "b" && old.id == "1" && !old.is_marker && !old.is_latest));
  CHECK((page->versions[1].is_marker && page->versions[1].is_latest));
  CHECK(page->next.key == "a/b");
  CHECK(!read_s3_versions(entries + end, "a/"));
}

} // namespace caucus::files::s3_test
