// Treats arbitrary bytes as a `Content-Type`, a line break and a web page. A
// link preview's strings are sent to clients and displayed, so each must be one
// short, valid line.
#include "model/limits/link_previews.hpp"
#include "net/outbound/sender.hpp"
#include "net/outbound/web_page.hpp"
#include "support/encoding/utf8.hpp"
#include "support/text.hpp"
#include "tests/fuzz/target.hpp"

namespace caucus::web_page_fuzz {

FUZZ_TARGET(web_page, input) {
  std::string_view html{input};
  const auto type = take_part(html, '\n');
  (void)outbound::is_html_type(type);
  const auto page = outbound::summarize_page(html, type);
  for (const auto& text : {page.title, page.description})
    if (!valid_utf8(text) || disturbs_line(text)
        || text.size() > 4 * limits::link_description_characters_max)
      std::abort();
  const auto picture
    = outbound::resolve_link(page.picture_url, "https://a.example/b/c");
  if (picture && !picture->url.starts_with("http"))
    std::abort();
}

} // namespace caucus::web_page_fuzz
