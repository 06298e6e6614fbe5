// A list of types that exists only at compile time.
#pragma once

#include <cstddef>

namespace caucus {

template <class... Ts>
struct type_list {
  static constexpr std::size_t size = sizeof...(Ts);

  /// The position of `T`, or `size` if `T` is not in the list.
  template <class T>
  static consteval std::size_t index_of() {
    // Use the compiler built-in, because std::is_same_v would instantiate a
    // template for each pair of types.
    const bool matches[] = {__is_same(T, Ts)..., true};
    std::size_t index = 0;
    while (!matches[index])
      ++index;
    return index;
  }

  template <class... Others>
  constexpr type_list<Ts..., Others...> operator+(type_list<Others...>) const {
    return {};
  }
};

/// The concatenation of several `type_list`s.
template <class... Lists>
using joined_lists = decltype((Lists{} + ...));

template <class T, class List>
inline constexpr bool is_alternative
  = List::size != List::template index_of<T>();

} // namespace caucus
