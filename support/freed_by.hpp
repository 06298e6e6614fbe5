// A deleter for std::unique_ptr that calls the free function of a C library.
#pragma once

namespace caucus {

/// Example: `std::unique_ptr<BIO, freed_by<&BIO_free>>`.
template <auto Free>
struct freed_by {
  template <class T>
  void operator()(T* object) const noexcept {
    Free(object);
  }
};

} // namespace caucus
