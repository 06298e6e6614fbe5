// Gives access to all fields of a plain struct. Boost.PFR does the same, but
// compiles much more slowly (docs/internals/decisions/0022).
#pragma once

#include <cstddef>
#include <cstdlib>
#include <type_traits>

namespace caucus {

/// Converts to the type of any field. Used only in unevaluated expressions.
struct any_field {
  template <class T>
  operator T() const&& {
    std::abort();
  }
};

/// Finds the largest number of initialisers that `Struct{...}` accepts.
template <class Struct, class... Fields>
consteval std::size_t count_fields() {
  if constexpr (requires { Struct{Fields{}..., any_field{}}; })
    return count_fields<Struct, Fields..., any_field>();
  else
    return sizeof...(Fields);
}

#define CAUCUS_BIND(size, ...)                                                 \
  if constexpr (count == size) {                                               \
    auto& [__VA_ARGS__] = value;                                               \
    function(__VA_ARGS__);                                                     \
  }

/// Calls `function` once, with references to all fields of `value` in order.
/// `Struct` must be a default-constructible aggregate without a base class.
template <class Struct, class Function>
void with_fields([[maybe_unused]] Struct& value, Function function) {
  constexpr auto count = count_fields<std::remove_const_t<Struct>>();
  static_assert(count > 0 || std::is_empty_v<Struct>, "unsupported struct");
  static_assert(count <= 40, "too many struct fields: add a case below");
  if constexpr (count == 0)
    function();
  CAUCUS_BIND(1, a)
  CAUCUS_BIND(2, a, b)
  CAUCUS_BIND(3, a, b, c)
  CAUCUS_BIND(4, a, b, c, d)
  CAUCUS_BIND(5, a, b, c, d, e)
  CAUCUS_BIND(6, a, b, c, d, e, f)
  CAUCUS_BIND(7, a, b, c, d, e, f, g)
  CAUCUS_BIND(8, a, b, c, d, e, f, g, h)
  CAUCUS_BIND(9, a, b, c, d, e, f, g, h, i)
  CAUCUS_BIND(10, a, b, c, d, e, f, g, h, i, j)
  CAUCUS_BIND(11, a, b, c, d, e, f, g, h, i, j, k)
  CAUCUS_BIND(12, a, b, c, d, e, f, g, h, i, j, k, l)
  CAUCUS_BIND(13, a, b, c, d, e, f, g, h, i, j, k, l, m)
  CAUCUS_BIND(14, a, b, c, d, e, f, g, h, i, j, k, l, m, n)
  CAUCUS_BIND(15, a, b, c, d, e, f, g, h, i, j, k, l, m, n, o)
  CAUCUS_BIND(16, a, b, c, d, e, f, g, h, i, j, k, l, m, n, o, p)
  CAUCUS_BIND(17, a, b, c, d, e, f, g, h, i, j, k, l, m, n, o, p, q)
  CAUCUS_BIND(18, a, b, c, d, e, f, g, h, i, j, k, l, m, n, o, p, q, r)
  CAUCUS_BIND(19, a, b, c, d, e, f, g, h, i, j, k, l, m, n, o, p, q, r, s)
  CAUCUS_BIND(20, a, b, c, d, e, f, g, h, i, j, k, l, m, n, o, p, q, r, s, t)
  CAUCUS_BIND(21, a, b, c, d, e, f, g, h, i, j, k, l, m, n, o, p, q, r, s, t, u)
  CAUCUS_BIND(22, a, b, c, d, e, f, g, h, i, j, k, l, m, n, o, p, q, r, s, t, u,
              v)
  CAUCUS_BIND(23, a, b, c, d, e, f, g, h, i, j, k, l, m, n, o, p, q, r, s, t, u,
              v, w)
  CAUCUS_BIND(24, a, b, c, d, e, f, g, h, i, j, k, l, m, n, o, p, q, r, s, t, u,
              v, w, x)
  CAUCUS_BIND(25, a, b, c, d, e, f, g, h, i, j, k, l, m, n, o, p, q, r, s, t, u,
              v, w, x, y)
  CAUCUS_BIND(26, a, b, c, d, e, f, g, h, i, j, k, l, m, n, o, p, q, r, s, t, u,
              v, w, x, y, z)
  CAUCUS_BIND(27, a, b, c, d, e, f, g, h, i, j, k, l, m, n, o, p, q, r, s, t, u,
              v, w, x, y, z, A)
  CAUCUS_BIND(28, a, b, c, d, e, f, g, h, i, j, k, l, m, n, o, p, q, r, s, t, u,
              v, w, x, y, z, A, B)
  CAUCUS_BIND(29, a, b, c, d, e, f, g, h, i, j, k, l, m, n, o, p, q, r, s, t, u,
              v, w, x, y, z, A, B, C)
  CAUCUS_BIND(30, a, b, c, d, e, f, g, h, i, j, k, l, m, n, o, p, q, r, s, t, u,
              v, w, x, y, z, A, B, C, D)
  CAUCUS_BIND(31, a, b, c, d, e, f, g, h, i, j, k, l, m, n, o, p, q, r, s, t, u,
              v, w, x, y, z, A, B, C, D, E)
  CAUCUS_BIND(32, a, b, c, d, e, f, g, h, i, j, k, l, m, n, o, p, q, r, s, t, u,
              v, w, x, y, z, A, B, C, D, E, F)
  CAUCUS_BIND(33, a, b, c, d, e, f, g, h, i, j, k, l, m, n, o, p, q, r, s, t, u,
              v, w, x, y, z, A, B, C, D, E, F, G)
  CAUCUS_BIND(34, a, b, c, d, e, f, g, h, i, j, k, l, m, n, o, p, q, r, s, t, u,
              v, w, x, y, z, A, B, C, D, E, F, G, H)
  CAUCUS_BIND(35, a, b, c, d, e, f, g, h, i, j, k, l, m, n, o, p, q, r, s, t, u,
              v, w, x, y, z, A, B, C, D, E, F, G, H, I)
  CAUCUS_BIND(36, a, b, c, d, e, f, g, h, i, j, k, l, m, n, o, p, q, r, s, t, u,
              v, w, x, y, z, A, B, C, D, E, F, G, H, I, J)
  CAUCUS_BIND(37, a, b, c, d, e, f, g, h, i, j, k, l, m, n, o, p, q, r, s, t, u,
              v, w, x, y, z, A, B, C, D, E, F, G, H, I, J, K)
  CAUCUS_BIND(38, a, b, c, d, e, f, g, h, i, j, k, l, m, n, o, p, q, r, s, t, u,
              v, w, x, y, z, A, B, C, D, E, F, G, H, I, J, K, L)
  CAUCUS_BIND(39, a, b, c, d, e, f, g, h, i, j, k, l, m, n, o, p, q, r, s, t, u,
              v, w, x, y, z, A, B, C, D, E, F, G, H, I, J, K, L, M)
  CAUCUS_BIND(40, a, b, c, d, e, f, g, h, i, j, k, l, m, n, o, p, q, r, s, t, u,
              v, w, x, y, z, A, B, C, D, E, F, G, H, I, J, K, L, M, N)
}

#undef CAUCUS_BIND

} // namespace caucus
