// Tests which message texts may carry a link preview.
#include "model/conversations/link_preview.hpp"

#include <doctest/doctest.h>

namespace link_preview_test {

TEST_CASE("a link preview is valid only if the text contains its whole URL") {
  const auto has = [](const std::string& text) {
    return caucus::has_link(R"({"text":")" + text + R"("})",
                            "https://www.a.org/b");
  };
  for (const auto* text :
       {"https://www.a.org/b", "www.a.org/b?!\\nYes",
        "[c](https://www.a.org/b)s", "**https://www.a.org/b**",
        "見てhttps://www.a.org/b。", "https:\\/\\/www.a.org\\/b",
        "https://www.a.org/bc https://www.a.org/b"})
    CHECK_MESSAGE(has(text), text);
  for (const auto* text :
       {"", "https://www.a.org/b.exe", "https://www.a.org/b?c",
        "https://c.org/?https://www.a.org/b", "http://www.a.org/b"})
    CHECK_MESSAGE(!has(text), text);
  CHECK_FALSE(caucus::has_link(R"({"x":"http://a.org"})", "http://a.org"));
}

} // namespace link_preview_test
