// A variant that compiles quickly even with a hundred alternatives.
#pragma once

#include "support/type_list.hpp"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <new>
#include <type_traits>
#include <utility>
#include <variant>

namespace caucus {

/// The functions in the dispatch tables of `large_variant`. Each depends on a
/// single alternative, so compile time grows linearly with the number of
/// alternatives.
namespace variant_detail {

template <class T>
void copy(void* to, const void* from) {
  ::new (to) T(*std::launder(static_cast<const T*>(from)));
}

template <class T>
void move(void* to, void* from) {
  ::new (to) T(std::move(*std::launder(static_cast<T*>(from))));
}

template <class T>
void destroy(void* value) {
  std::launder(static_cast<T*>(value))->~T();
}

template <class T>
bool equal(const void* a, const void* b) {
  return *std::launder(static_cast<const T*>(a))
         == *std::launder(static_cast<const T*>(b));
}

template <class T, class Visitor, class Void>
decltype(auto) call(Visitor& visitor, Void* value) {
  return visitor(*std::launder(static_cast<T*>(value)));
}

template <class First, class...>
struct first {
  using type = First;
};

} // namespace variant_detail

/// Holds one of the types of a `type_list`, by default the first. Use it like a
/// std::variant, but call `get`, `get_if`, `holds_alternative` and `visit`
/// without `std::`.
///
/// The variant always holds a value. If a copy throws, the target is unchanged.
/// If a move throws, the process terminates.
///
/// Declare a widely used variant `extern template`, so that its copy, move and
/// destructor compile only once: see model/large_variant.cpp.
template <class List>
class large_variant;

template <class... Ts>
class large_variant<type_list<Ts...>> {
public:
  using types = type_list<Ts...>;
  static_assert(types::size <= UINT8_MAX);

  large_variant();
  large_variant(const large_variant& other);
  large_variant(large_variant&& other) noexcept;
  large_variant& operator=(const large_variant& other);
  large_variant& operator=(large_variant&& other) noexcept;
  ~large_variant();

  /// Holds `value`, whose type must be exactly one of the alternatives.
  template <class T, class Plain = std::remove_cvref_t<T>>
  requires is_alternative<Plain, types> large_variant(T&& value)
    : index_(index_of<Plain>) {
    ::new (storage_) Plain(std::forward<T>(value));
  }

  /// Replaces the value with `T()`. If that throws, the process terminates.
  template <class T>
  T& emplace() noexcept {
    static_assert(index_of<T> != types::size);
    destroy();
    index_ = index_of<T>;
    return *::new (storage_) T();
  }

  [[nodiscard]] std::size_t index() const noexcept { return index_; }

  /// Implements the free function `get_if`.
  template <class T>
  [[nodiscard]] const T* find() const noexcept {
    static_assert(index_of<T> != types::size);
    const void* value = storage_;
    return index_ == index_of<T> ? std::launder(static_cast<const T*>(value))
                                 : nullptr;
  }

  /// `visitor` must return the same type for all alternatives.
  template <class Visitor>
  friend decltype(auto) visit(Visitor&& visitor, large_variant& x) {
    using entry = decltype(&variant_detail::call<first, Visitor, void>);
    static constexpr entry table[]{variant_detail::call<Ts, Visitor, void>...};
    return table[x.index_](visitor, x.storage_);
  }

  template <class Visitor>
  friend decltype(auto) visit(Visitor&& visitor, const large_variant& x) {
    using entry
      = decltype(&variant_detail::call<const first, Visitor, const void>);
    static constexpr entry table[]{
      variant_detail::call<const Ts, Visitor, const void>...};
    return table[x.index_](visitor, x.storage_);
  }

  template <class... Us>
  friend bool operator==(const large_variant<type_list<Us...>>& a,
                         const large_variant<type_list<Us...>>& b);

private:
  using first = typename variant_detail::first<Ts...>::type;

  template <class T>
  static constexpr std::uint8_t index_of = types::template index_of<T>();

  void destroy() noexcept;
  /// `storage_` must not hold a value.
  void move_from(large_variant& other) noexcept;

  alignas(
    std::max({alignof(Ts)...})) std::byte storage_[std::max({sizeof(Ts)...})];
  std::uint8_t index_ = 0;
};

// These members are not inline, because `extern template` does not suppress the
// instantiation of inline functions.

template <class... Ts>
large_variant<type_list<Ts...>>::large_variant() {
  ::new (storage_) first();
}

template <class... Ts>
large_variant<type_list<Ts...>>::large_variant(const large_variant& other)
  : index_(other.index_) {
  using entry = void (*)(void*, const void*);
  static constexpr entry table[]{variant_detail::copy<Ts>...};
  table[index_](storage_, other.storage_);
}

template <class... Ts>
large_variant<type_list<Ts...>>::large_variant(large_variant&& other) noexcept {
  move_from(other);
}

template <class... Ts>
auto large_variant<type_list<Ts...>>::operator=(const large_variant& other)
  -> large_variant& {
  large_variant value{other};
  destroy();
  move_from(value);
  return *this;
}

template <class... Ts>
auto large_variant<type_list<Ts...>>::operator=(large_variant&& other) noexcept
  -> large_variant& {
  large_variant value{std::move(other)}; // `other` may be a part of `*this`
  destroy();
  move_from(value);
  return *this;
}

template <class... Ts>
large_variant<type_list<Ts...>>::~large_variant() {
  destroy();
}

template <class... Ts>
void large_variant<type_list<Ts...>>::destroy() noexcept {
  using entry = void (*)(void*);
  static constexpr entry table[]{variant_detail::destroy<Ts>...};
  table[index_](storage_);
}

template <class... Ts>
void large_variant<type_list<Ts...>>::move_from(large_variant& other) noexcept {
  using entry = void (*)(void*, void*);
  static constexpr entry table[]{variant_detail::move<Ts>...};
  index_ = other.index_;
  table[index_](storage_, other.storage_);
}

template <class... Ts>
bool operator==(const large_variant<type_list<Ts...>>& a,
                const large_variant<type_list<Ts...>>& b) {
  using entry = bool (*)(const void*, const void*);
  static constexpr entry table[]{variant_detail::equal<Ts>...};
  return a.index_ == b.index_ && table[a.index_](a.storage_, b.storage_);
}

template <class T, class List>
[[nodiscard]] bool holds_alternative(const large_variant<List>& x) noexcept {
  return x.template find<T>() != nullptr;
}

/// Returns null if `x` is null or holds another type.
template <class T, class List>
[[nodiscard]] const T* get_if(const large_variant<List>* x) noexcept {
  return x == nullptr ? nullptr : x->template find<T>();
}

template <class T, class List>
[[nodiscard]] T* get_if(large_variant<List>* x) noexcept {
  return x == nullptr ? nullptr : const_cast<T*>(x->template find<T>());
}

/// Throws std::bad_variant_access if `x` holds another type.
template <class T, class List>
const T& get(const large_variant<List>& x) {
  if (const T* value = x.template find<T>())
    return *value;
  throw std::bad_variant_access{};
}

template <class T, class List>
T& get(large_variant<List>& x) {
  return const_cast<T&>(get<T>(std::as_const(x)));
}

template <class T, class List>
T&& get(large_variant<List>&& x) {
  return std::move(get<T>(x));
}

} // namespace caucus
