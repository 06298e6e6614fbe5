// Writes only the list of deleted accounts, so that no backup is rotated out.
#include "storage/backup/erasure_log.hpp"

#include "model/limits/backups.hpp"

namespace caucus::backups {

namespace {

bool can_read_backups(repository from) {
  try {
    return from.load_newest(from.list_manifests()).has_value();
  } catch (const std::runtime_error&) {
    return false;
  }
}

} // namespace

erasure_log::erasure_log(files::object_store_ptr store, cluster_id cluster,
                         cipher key, preparation prepare)
  : store_(std::move(store)), cluster_(cluster), key_(std::move(key)),
    prepare_(std::move(prepare)) {}

void erasure_log::add(const remove_user& erasure) {
  auto& known = unwritten_.try_emplace(erasure.user, erasure).first->second;
  known.mode = std::max(known.mode, erasure.mode);
  known.is_replay = true;
}

void erasure_log::flush(mono_ms now) {
  if (unwritten_.empty() || now < retry_at_)
    return;
  try {
    write();
    unwritten_.clear();
    problem_.clear();
  } catch (const std::exception& why) {
    problem_ = why.what();
    retry_at_ = now + in_ms(limits::erasure_retry);
  }
}

void erasure_log::write() const {
  const bool is_plain = !prepare_ && can_read_backups({store_, cluster_, {}});
  repository target{store_, cluster_, is_plain ? cipher{} : key_};
  const bool has_backups = !target.list_manifests().empty();
  if (!has_backups && !prepare_)
    return;
  if (!has_backups)
    prepare_(target);
  erasure_list found;
  for (const auto& [user, erasure] : unwritten_)
    found.push_back(erasure);
  // The first backup adds all other deletions. After that, a missing list is
  // lost, and only a backup may rebuild it: a partial list would hide the loss.
  target.add_erasures(std::move(found), !has_backups);
}

} // namespace caucus::backups
