// Chooses the default backup directory, and guards new buckets.
#include "storage/backup/destination.hpp"

#include "storage/backup/disk_reserve.hpp"
#include "storage/files/directory_store.hpp"
#include "storage/files/store_url.hpp"

#include <sys/stat.h>

#include <unistd.h>

namespace caucus::backups {

namespace {

/// Rejects a symbolic link and another user's directory, which in a place such
/// as /tmp could be a trap for the messages and the signing key.
bool can_own_directory(const std::filesystem::path& directory) {
  if (struct stat found{}; ::lstat(directory.c_str(), &found) == 0)
    return S_ISDIR(found.st_mode) && found.st_uid == ::geteuid()
           && ::access(directory.c_str(), W_OK | X_OK) == 0;
  return ::access(directory.parent_path().c_str(), W_OK | X_OK) == 0;
}

/// Creates the default directory now, so that nobody else can.
std::string create_default_directory(const std::filesystem::path& data) {
  const auto directory = find_default_directory(data);
  // The first backup reports a failure.
  if (::mkdir(directory.c_str(), S_IRWXU) == 0)
    files::sync_path(directory.parent_path());
  return find_default_directory(data).string();
}

bool is_same_directory(const std::string& url, const std::string& directory) {
  std::error_code error;
  return !files::is_bucket(url)
         && std::filesystem::weakly_canonical(url + '/', error) / ""
              == std::filesystem::path{directory} / "";
}

} // namespace

std::filesystem::path
find_default_directory(const std::filesystem::path& data) {
  const auto real = std::filesystem::canonical(data);
  const auto parent = real.parent_path();
  auto beside = parent.string().ends_with("/var/lib/caucus")
                  ? parent / "backups"
                  : parent / (real.filename().string() + "-backups");
  if (beside != real && is_on_same_disk(beside.string(), real)
      && can_own_directory(beside))
    return beside;
  return real / "backups";
}

destination choose_destination(const destination_options& given) {
  destination chosen{
    .default_directory = find_default_directory(given.data).string(),
    .is_unset_in_cluster = given.has_cluster_port && given.backup_to.empty(),
    .is_only_writer = !given.has_cluster_port};
  if (given.backup_to == option_none)
    return chosen;
  if (!given.backup_to.empty()) {
    const auto url = files::complete_url(given.backup_to).value();
    chosen.url = is_same_directory(url, chosen.default_directory)
                   ? chosen.default_directory
                   : url;
    return chosen;
  }
  const repository earlier{nullptr, given.cluster, {}};
  if (std::error_code error;
      !given.has_cluster_port || given.bootstraps_alone
      || std::filesystem::exists(std::filesystem::path{chosen.default_directory}
                                   / earlier.root(),
                                 error))
    chosen.url = chosen.default_directory
      = create_default_directory(given.data);
  return chosen;
}

void require_existing_plaintext(repository& target) {
  if (!target.list_manifests().empty())
    return;
  try {
    for (const auto id : repository::find_clusters(target.store()))
      try {
        repository other{target.store(), id, {}};
        if (other.load_newest(other.list_manifests()))
          return;
      } catch (const std::runtime_error&) {
        continue; // that cluster's backups are encrypted
      }
  } catch (const std::runtime_error&) {
    // The credentials may cover only this cluster's directory.
  }
  throw std::runtime_error{
    "nothing was uploaded, because a new bucket needs an encryption key. Set "
    "--backup-key-file to a file with the output of `caucus admin secret`, and "
    "keep a copy. To upload all messages unencrypted, set it to `none`"};
}

} // namespace caucus::backups
