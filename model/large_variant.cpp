// Explicitly instantiates the large variants, so that their copy, move and
// destructor code is compiled only once.
#include "support/large_variant.hpp"

#include "model/frames/frame.hpp"
#include "model/log/command.hpp"

namespace caucus {

template class large_variant<command::types>;
template class large_variant<entry_content::types>;
template class large_variant<result_content::types>;
template class large_variant<frame::event::types>;
template class large_variant<frame::op::types>;
template class large_variant<frame::reply::types>;

} // namespace caucus
