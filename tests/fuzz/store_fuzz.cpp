// Treats arbitrary bytes as a file store URL, and as an S3 server's response.
#include "storage/files/s3_response.hpp"
#include "storage/files/store_url.hpp"
#include "tests/fuzz/target.hpp"

namespace caucus::store_fuzz {

FUZZ_TARGET(store, input) {
  const std::string text{input};
  if (const auto url = files::complete_url(text);
      url && files::complete_url(*url) != url)
    std::abort();
  const auto response = files::read_s3_response(404, text).content;
  if (response.ok() || response.problem.find_first_of("\"\n") != text.npos)
    std::abort();
  if (const auto listing = files::read_s3_listing(text, "a/");
      listing
      && files::make_list_query("a/", listing->next).find_first_of("# \n")
           != text.npos)
    std::abort();
  if (const auto page = files::read_s3_versions(text, "a/");
      page
      && files::make_versions_query("a/", page->next).find_first_of("# \n")
           != text.npos)
    std::abort();
}

} // namespace caucus::store_fuzz
