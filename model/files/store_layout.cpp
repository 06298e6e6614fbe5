// Serialises the list of file stores (directories or S3 buckets for uploads),
// which is saved as a cluster-wide setting.
#include "model/files/store_layout.hpp"

#include "support/codec.hpp"

namespace caucus {

std::string encode_layout(const store_layout& layout) {
  return layout.empty() ? std::string{} : to_bytes(layout);
}

store_layout decode_layout(std::string_view bytes) {
  store_layout layout;
  return from_bytes(bytes, layout) ? layout : store_layout{};
}

} // namespace caucus
