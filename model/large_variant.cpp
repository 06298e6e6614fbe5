// Compiles copy, move and destructor of each large_variant.
#include "support/large_variant.hpp"

#include "model/frames/frame.hpp"
#include "model/log/command.hpp"

namespace caucus {

template <class V>
large_variant<V>::large_variant() = default;
template <class V>
large_variant<V>::large_variant(const large_variant&) = default;
template <class V>
large_variant<V>::large_variant(large_variant&&) noexcept = default;
template <class V>
large_variant<V>& large_variant<V>::operator=(const large_variant&) = default;
template <class V>
large_variant<V>&
large_variant<V>::operator=(large_variant&&) noexcept = default;
template <class V>
large_variant<V>::~large_variant() = default;

template struct large_variant<command::base>;
template struct large_variant<entry_content::base>;
template struct large_variant<result_content::base>;
template struct large_variant<frame::event::base>;
template struct large_variant<frame::op::base>;
template struct large_variant<frame::reply::base>;

} // namespace caucus
