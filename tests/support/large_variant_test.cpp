// Tests that large_variant constructs and destroys each value exactly once.
#include "support/large_variant.hpp"

#include <doctest/doctest.h>

#include <memory>
#include <stdexcept>
#include <string>
#include <vector>

namespace large_variant_test {

using namespace caucus;

/// Its `use_count` is the number of live copies.
using counted = std::shared_ptr<int>;

struct throws_on_copy {
  throws_on_copy() = default;
  throws_on_copy(throws_on_copy&&) = default;
  throws_on_copy(const throws_on_copy&) { throw std::runtime_error{"copy"}; }
};

struct tree;
using branches = std::vector<tree>;
using value = large_variant<type_list<int, counted, throws_on_copy, branches>>;
struct tree {
  value content;
};

static_assert(!std::is_constructible_v<value, long>);
static_assert(alignof(large_variant<type_list<char, long double, short>>)
              == alignof(long double));

TEST_CASE("a large variant gives access only to the type that it holds") {
  value x;
  CHECK(get<int>(x) == 0);
  CHECK(get_if<counted>(&x) == nullptr);
  CHECK_THROWS_AS(get<counted>(x), std::bad_variant_access);
  const auto* added = &x.emplace<counted>();
  CHECK(get_if<counted>(&x) == added);
  CHECK(x.index() == 1);
  CHECK_FALSE(holds_alternative<int>(x));
  CHECK(get_if<int>(static_cast<value*>(nullptr)) == nullptr);
}

TEST_CASE("a large variant copies, moves and destroys its value") {
  const auto token = std::make_shared<int>();
  {
    value a = token;
    value b = a;
    value c = std::move(a);
    CHECK(token.use_count() == 3);
    a = b;
    CHECK(token.use_count() == 4);
    b = 1;
    c.emplace<int>();
    CHECK(token.use_count() == 2);
    c = std::move(a);
    CHECK(get<counted>(c).use_count() == 2);
  }
  CHECK(token.use_count() == 1);
}

TEST_CASE("a large variant can be assigned itself or a part of itself") {
  const auto token = std::make_shared<int>();
  value x = branches{tree{token}};
  auto& same = x;
  x = same;
  x = std::move(same);
  x = get<branches>(x);
  auto& part = get<branches>(x).at(0).content;
  SUBCASE("by copy") {
    x = part;
  }
  SUBCASE("by move") {
    x = std::move(part);
  }
  CHECK(get<counted>(x).use_count() == 2);
}

TEST_CASE("a copy that throws leaves a large variant unchanged") {
  const value source = throws_on_copy{};
  value x = std::make_shared<int>(7);
  CHECK_THROWS_AS(x = source, std::runtime_error);
  CHECK_THROWS_AS(x = get<throws_on_copy>(source), std::runtime_error);
  CHECK(*get<counted>(x) == 7);
}

TEST_CASE("a large variant is visited and compared by its current type") {
  using number = large_variant<type_list<int, unsigned, std::string>>;
  number x = 2U;
  visit([](auto& held) { held += held; }, x);
  CHECK(x == number{4U});
  CHECK(x != number{5U});
  CHECK(x != number{4});
  const auto size_of = [](const auto& held) { return sizeof held; };
  CHECK(visit(size_of, number{std::string{}}) == sizeof(std::string));
}

} // namespace large_variant_test
