// The version of this release. Its only source is `project` in CMakeLists.txt.
#pragma once

#include <string_view>

namespace caucus {

/// For example "1.0.0". The cluster version, which gates features during
/// upgrades, is separate and defined in model/version.hpp.
[[nodiscard]] std::string_view release_version() noexcept;

} // namespace caucus
