// Tests case and accent folding for search.
#include "support/folding.hpp"

#include <doctest/doctest.h>

#include <cstdint>

namespace folding_test {

using caucus::fold_words;
using words = std::vector<std::string>;

TEST_CASE("folding ignores case, accents and width") {
  CHECK(fold_words("ZOË Zoe\u0308 Ｚｏｅ") == words(3, "zoe"));
  CHECK(fold_words("Weiß Łukasz Søren İpek Nguyễn")
        == words{"weiss", "lukasz", "soren", "ipek", "nguyen"});
  CHECK(fold_words("ΝΊΚΟΣ Пётр") == fold_words("νικος петр"));
  CHECK(fold_words("김민준").at(0).starts_with(fold_words("ㄱ").at(0)));
  CHECK(fold_words("北京") == words{"北京"});
}

TEST_CASE("punctuation, emoji and broken bytes end a word") {
  CHECK(fold_words(" O’Neil-Li🌸x\xff-7 ")
        == words{"o", "neil", "li", "x", "7"});
  CHECK(fold_words("").empty());
  CHECK(fold_words({"\0!", 2}).empty());
}

TEST_CASE("the folding of a character never changes") {
  std::uint64_t hash = 0;
  for (unsigned point = 0x80; point <= 0xFFFF; ++point) {
    const auto tail = [point](int shift) {
      return static_cast<char>(0x80 | (point >> shift & 0x3F));
    };
    const auto text
      = point < 0x800
          ? std::string{static_cast<char>(0xC0 | point >> 6), tail(0)}
          : std::string{static_cast<char>(0xE0 | point >> 12), tail(6),
                        tail(0)};
    for (const auto& word : fold_words('a' + text + 'z'))
      for (const unsigned char byte : word + ' ')
        hash = hash * 131 + byte;
  }
  CHECK(hash == 8426337685846358652ULL);
}

} // namespace folding_test
