// Verifies the SHA256SUMS file in one node's rc.1 backup.
#include "storage/files/backup_checksums_rc1.hpp"

#include "storage/files/digest.hpp"
#include "storage/files/directory_store.hpp"
#include "storage/files/object_store.hpp"
#include "support/file.hpp"

#include <algorithm>
#include <functional>

namespace caucus::files {

namespace {

namespace fs = std::filesystem;

constexpr const char* checksums_name = "SHA256SUMS";

/// Visits the files that SHA256SUMS should list, with paths relative to `copy`.
void visit_listed_files(const fs::path& copy,
                        const std::function<void(const fs::path&)>& visit) {
  for (const auto* directory : {"db", local_directory}) {
    if (!fs::exists(copy / directory))
      continue;
    for (const auto& entry : fs::directory_iterator{copy / directory})
      if (entry.is_regular_file() && entry.path().extension() != ".sst")
        visit(directory / entry.path().filename());
  }
}

/// Verifies the files whose names begin with `prefix`, and counts them.
result verify_lines(const fs::path& copy, std::string_view prefix,
                    std::size_t& count) {
  std::ifstream list{copy / checksums_name};
  for (std::string line; std::getline(list, line);) {
    const auto name = line.substr(std::min(line.size(), sha256_digits + 2));
    if (!name.starts_with(prefix))
      continue;
    const auto file = copy.string() + '/' + name;
    std::error_code error;
    const auto found
      = fs::is_regular_file(file, error) ? measure_file(file) : std::nullopt;
    if (!found)
      return failure(file + " is missing, or cannot be read");
    if (line != found->sha256 + "  " + name)
      return failure(file + " is damaged: it does not match " + checksums_name);
    ++count;
  }
  return {};
}

} // namespace

result verify_checksums(const fs::path& copy) {
  std::size_t listed = 0;
  if (auto verified = verify_lines(copy, {}, listed); !verified.ok())
    return verified;
  std::size_t present = 0;
  try {
    visit_listed_files(copy, [&present](const fs::path&) { ++present; });
  } catch (const std::system_error& error) {
    return failure(error.what());
  }
  if (listed != present)
    return failure((copy / checksums_name).string()
                   + " is missing, or does not list all files");
  return {};
}

result verify_database_checksums(const fs::path& copy) {
  std::size_t listed = 0;
  return verify_lines(copy, "db/", listed);
}

} // namespace caucus::files
