// Registers a message type with CAF. caf::init_global_meta_objects cannot skip
// unused ids, and compiles five serialisation functions for every type.
#pragma once

#include <caf/detail/make_meta_object.hpp>
#include <caf/detail/meta_object.hpp>

#include <string>

namespace caucus {

using meta_object = caf::detail::meta_object;

/// Builds CAF's type information for a type that CAF can serialise, such as an
/// actor handle.
template <class T>
meta_object make_default_meta_object() {
  return caf::detail::make_meta_object<T>(caf::type_name_v<T>);
}

template <class Inspector, class Void>
bool reject_serialisation(Inspector& inspector, Void*) {
  inspector.emplace_error(caf::sec::unsafe_type);
  return false;
}

/// Builds CAF's type information for a type that CAF only copies and destroys.
/// Serialisation fails, and CAF's log shows only the type name.
template <class T>
meta_object make_opaque_meta_object() {
  namespace defaults = caf::detail::default_function;
  return {.type_name = caf::type_name_v<T>,
          .padded_size = caf::detail::padded_size_v<T>,
          .destroy = defaults::destroy<T>,
          .default_construct = defaults::default_construct<T>,
          .copy_construct = defaults::copy_construct<T>,
          .save_binary = reject_serialisation,
          .load_binary = reject_serialisation,
          .save = reject_serialisation,
          .load = reject_serialisation,
          .stringify = [](std::string& out, const void*) {
            out.append(caf::type_name_v<T>.data(), caf::type_name_v<T>.size());
          }};
}

/// Must run before the first actor system starts.
inline void register_meta_object(caf::type_id_t id, const meta_object& meta) {
  caf::detail::set_global_meta_objects(id, {&meta, 1});
}

} // namespace caucus
