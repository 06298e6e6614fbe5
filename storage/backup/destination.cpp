// Chooses the default backup directory, and guards new buckets.
#include "storage/backup/destination.hpp"

#include "storage/backup/disk_reserve.hpp"
#include "storage/files/data_directory_search.hpp"
#include "storage/files/directory_store.hpp"
#include "storage/files/store_url.hpp"

#include <sys/stat.h>

#include <algorithm>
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
              == std::filesystem::weakly_canonical(directory, error) / "";
}

std::filesystem::path name_directory_beside(const std::filesystem::path& data) {
  const auto parent = data.parent_path();
  return parent.string().ends_with("/var/lib/caucus")
           ? parent / "backups"
           : parent / (data.filename().string() + "-backups");
}

/// Like `can_own_directory`, but an operator may have taken over the directory.
bool may_hold_own_backups(const std::filesystem::path& directory) {
  struct stat found {};
  return ::lstat(directory.c_str(), &found) == 0 && S_ISDIR(found.st_mode)
         && (found.st_uid == ::geteuid() || found.st_uid == 0)
         && ::access(directory.c_str(), R_OK | X_OK) == 0;
}

/// The default depends on permissions, mounts and the data directory's path,
/// and each of them can change.
std::vector<std::string>
list_default_directories(const destination_options& given) {
  const auto real = std::filesystem::canonical(given.data);
  std::set<std::string> found{real / "backups", name_directory_beside(real)};
  // If a node still lives at an earlier path, this directory is a copy, and
  // must leave the original's backups alone.
  for (const auto& earlier : given.earlier_data)
    if (std::error_code error;
        !files::is_data_directory(earlier)
        || std::filesystem::equivalent(earlier, real, error))
      found.insert(name_directory_beside(earlier));
  std::erase_if(found, std::not_fn(may_hold_own_backups));
  return {found.begin(), found.end()};
}

std::string choose_url(const destination_options& given,
                       const std::vector<std::string>& defaults) {
  if (given.backup_to == option_none)
    return {};
  if (!given.backup_to.empty()) {
    const auto url = files::complete_url(given.backup_to).value();
    const auto current = find_default_directory(given.data).string();
    return is_same_directory(url, current) ? current : url;
  }
  const auto has_own_backups = [&given](const std::filesystem::path& place) {
    std::error_code error;
    return exists(place / repository{nullptr, given.cluster, {}}.root(), error);
  };
  return !given.has_cluster_port || given.bootstraps_alone
             || std::ranges::any_of(defaults, has_own_backups)
           ? create_default_directory(given.data)
           : "";
}

} // namespace

std::filesystem::path
find_default_directory(const std::filesystem::path& data) {
  const auto real = std::filesystem::canonical(data);
  auto beside = name_directory_beside(real);
  if (beside != real && is_on_same_disk(beside.string(), real)
      && can_own_directory(beside))
    return beside;
  return real / "backups";
}

destination choose_destination(const destination_options& given) {
  auto defaults = list_default_directories(given);
  const auto url = choose_url(given, defaults);
  std::erase_if(defaults, [&url](const std::string& directory) {
    return !url.empty() && is_same_directory(url, directory);
  });
  return {.url = url,
          .default_directory = find_default_directory(given.data).string(),
          .is_unset_in_cluster
          = given.has_cluster_port && given.backup_to.empty(),
          .is_only_writer = !given.has_cluster_port,
          .left_directories = std::move(defaults)};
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
