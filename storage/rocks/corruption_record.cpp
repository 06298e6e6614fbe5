// Writes and reads the file that marks a database as corrupt.
#include "storage/rocks/corruption_record.hpp"

#include "model/limits/scrub.hpp"
#include "support/file.hpp"

#include <algorithm>
#include <fcntl.h>

namespace caucus::storage {

namespace {

/// The text ends up in log lines and in JSON, and may quote damaged bytes.
std::string make_printable_cause(std::string text) {
  text.resize(std::min(text.size(), limits::corruption_text_bytes_max));
  std::ranges::replace_if(
    text, [](unsigned char c) { return c < ' ' || c > '~' || c == '"'; }, ' ');
  // A crash or a full disk can leave the file empty.
  return text.empty() ? "the cause was not recorded" : text;
}

bool write_synced_file(const std::filesystem::path& path,
                       std::string_view text) {
  const fd file{
    ::open(path.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600)};
  const fd parent{::open(path.parent_path().c_str(), O_RDONLY | O_CLOEXEC)};
  return ::write(file.raw(), text.data(), text.size()) == std::ssize(text)
         && ::fsync(file.raw()) == 0 && ::fsync(parent.raw()) == 0;
}

} // namespace

void corruption_record::open(const std::filesystem::path& dir,
                             bool is_writable) {
  const std::lock_guard lock{mutex_};
  const auto file = dir / file_name;
  if (is_writable)
    file_ = file;
  std::error_code ignored; // opening the database reports it
  is_saved_ = std::filesystem::exists(file, ignored);
  if (is_saved_)
    cause_ = make_printable_cause(read_whole_file(file));
}

void corruption_record::listen(listener on_change) {
  const std::lock_guard lock{mutex_};
  on_change_ = std::move(on_change);
  if (!cause_.empty())
    on_change_(cause_);
}

io_status corruption_record::check(io_status status) {
  if (status || !status.error().damaged)
    return status;
  const std::lock_guard lock{mutex_};
  ++errors_;
  if (cause_.empty()) {
    cause_ = make_printable_cause(status.error().message);
    on_change_(cause_);
  }
  // After a failed write, the next error causes another attempt.
  if (!is_saved_ && !file_.empty())
    is_saved_ = write_synced_file(file_, cause_);
  return status;
}

std::string corruption_record::cause() const {
  const std::lock_guard lock{mutex_};
  return cause_;
}

std::uint64_t corruption_record::errors() const {
  const std::lock_guard lock{mutex_};
  return errors_;
}

void corruption_record::clear(std::uint64_t errors_before) {
  const std::lock_guard lock{mutex_};
  if (cause_.empty() || errors_ != errors_before)
    return;
  std::error_code ignored; // the alarm would only return after a restart
  std::filesystem::remove(file_, ignored);
  is_saved_ = false;
  cause_.clear();
  on_change_(cause_);
}

} // namespace caucus::storage
