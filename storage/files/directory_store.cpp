// Stores each object as a file with the same name. A file is written and synced
// in the subdirectory `unfinished`, and then renamed into place.
#include "storage/files/directory_store.hpp"

#include "model/limits/file_store.hpp"
#include "storage/files/digest.hpp"
#include "storage/files/object_store.hpp"
#include "support/file.hpp"
#include "support/memory_guard.hpp"
#include "support/watchdog.hpp"

#include <sys/stat.h>

#include <algorithm>
#include <fcntl.h>
#include <filesystem>
#include <functional>

namespace caucus::files {

namespace {

namespace fs = std::filesystem;

result catch_errors(const std::string& directory,
                    const std::function<void()>& work) {
  try {
    work();
    return {};
  } catch (const std::system_error& error) {
    return failure(directory + ": " + error.code().message());
  } catch (const memory_shortage& error) {
    return failure(directory + ": " + error.what());
  }
}

fd open_path(const fs::path& path, int flags = O_RDONLY) {
  return fd{static_cast<int>(
    checked(::open(path.c_str(), flags | O_CLOEXEC, 0666), "open"))};
}

void create_private_directory(const fs::path& directory) {
  if (directory.empty() || fs::is_directory(directory))
    return;
  create_private_directory(directory.parent_path());
  if (!fs::create_directory(directory))
    return;
  fs::permissions(directory, fs::perms::owner_all);
  sync_path(directory / "..");
}

void write_in_steps(const fd& file, std::string_view bytes) {
  for (std::size_t at = 0; at < bytes.size();
       at += limits::directory_step_bytes) {
    write_all(file, bytes.substr(at, limits::directory_step_bytes));
    watched_thread::note_progress();
  }
}

void link_or_copy(const fs::path& from, const fs::path& to) {
  if (::link(from.c_str(), to.c_str()) == 0)
    return;
  const auto source = open_path(from);
  const auto copy = open_path(to, O_WRONLY | O_CREAT | O_EXCL);
  std::string step(limits::directory_step_bytes, '\0');
  while (const auto count
         = checked(::read(source.raw(), step.data(), step.size()), "read"))
    write_in_steps(copy, {step.data(), static_cast<std::size_t>(count)});
}

/// Writes out a large file piece by piece, so that the final fsync is short.
void write_back_in_steps(const fd& file) {
  constexpr auto step = static_cast<off_t>(limits::directory_step_bytes);
  struct stat about {};
  checked(::fstat(file.raw(), &about), "fstat");
  for (off_t at = 0; S_ISREG(about.st_mode) && at + step < about.st_size;
       at += step) {
    const auto written
      = ::sync_file_range(file.raw(), at, step,
                          SYNC_FILE_RANGE_WAIT_BEFORE | SYNC_FILE_RANGE_WRITE
                            | SYNC_FILE_RANGE_WAIT_AFTER);
    if (written != 0 && errno == ENOSYS)
      return;
    checked(written, "sync_file_range"); // fsync would not repeat the error
    watched_thread::note_progress();
  }
}

bool is_object_name(std::string_view name) {
  return name.size() >= sha256_digits
         && name.find_first_not_of("0123456789abcdef") >= sha256_digits;
}

bool is_intact(const fs::path& object) {
  const auto file = measure_file(object);
  return file && object.filename().string().starts_with(file->sha256);
}

class directory_store final : public object_store {
public:
  using object_store::object_store;

  result put(const std::string& name, const local_file& source) override {
    return install(name, [&](const fs::path& temp_file) {
      link_or_copy(source.path, temp_file);
    });
  }

  result write(const std::string& name, const std::string& text) override {
    if (auto made = catch_errors(
          url(),
          [&] { create_private_directory((root_ / name).parent_path()); });
        !made.ok())
      return made;
    return install(name, [&](const fs::path& temp_file) {
      const auto file = open_path(temp_file, O_WRONLY | O_CREAT | O_EXCL);
      write_in_steps(file, text);
    });
  }

  result read(const std::string& name, std::uint64_t offset,
              std::size_t length) override {
    try {
      // O_NONBLOCK prevents a hang if the path is a FIFO.
      const auto file = open_path(root_ / name, O_RDONLY | O_NONBLOCK);
      const auto size = checked(::lseek(file.raw(), 0, SEEK_END), "lseek");
      length = std::min(length, static_cast<std::size_t>(size));
      std::string bytes(length, '\0');
      std::size_t filled = 0;
      for (long count = 1; count > 0 && filled < length;) {
        count = checked(
          ::pread(file.raw(), &bytes[filled],
                  std::min(length - filled, limits::directory_step_bytes),
                  static_cast<off_t>(offset + filled)),
          "pread");
        filled += static_cast<std::size_t>(count);
        watched_thread::note_progress();
      }
      bytes.resize(filled);
      return {.bytes = std::move(bytes)};
    } catch (const std::system_error& error) {
      return {error.code().value() == ENOENT ? outcome::missing
                                             : outcome::failed,
              url() + ": " + error.code().message()};
    }
  }

  result remove(const std::string& name) override {
    return catch_errors(url(), [&] {
      if (fs::exists(
            temp_files_)) // a crash during a put leaves a temporary file
        for (const auto& temp_file : fs::directory_iterator{temp_files_})
          if (temp_file.path().stem() == name && fs::remove(temp_file.path()))
            sync_path(temp_files_);
      fs::remove(root_ / name);
      sync_path((root_ / name).parent_path());
    });
  }

  result list(const std::string& directory, const std::string& prefix,
              std::vector<std::string>& names) override {
    return catch_errors(url(), [&] {
      if (!fs::exists(root_ / directory))
        return;
      for (const auto& entry : fs::directory_iterator{root_ / directory}) {
        watched_thread::note_progress();
        if (auto name = entry.path().filename().string();
            name.starts_with(prefix))
          push_checked(names, std::move(name));
      }
    });
  }

private:
  result install(const std::string& name,
                 const std::function<void(const fs::path&)>& fill) {
    const auto path = root_ / name;
    const auto temp_file = path.parent_path() / unfinished_directory
                           / (path.filename().string() + '.' + random_hex());
    auto installed = catch_errors(url(), [&] {
      fs::create_directory(temp_file.parent_path());
      fill(temp_file);
      sync_path(temp_file);
      fs::rename(temp_file, path);
      sync_path(path.parent_path());
    });
    // Unlink even after success: rename(2) does nothing if both paths are hard
    // links to the same file.
    ::unlink(temp_file.c_str());
    return installed;
  }

  const fs::path root_{url()};
  const fs::path temp_files_{root_ / unfinished_directory};
};

} // namespace

object_store_ptr open_directory(std::string path) {
  return std::make_shared<directory_store>(std::move(path));
}

result list_objects(const std::string& directory, std::size_t limit,
                    std::vector<std::string>& names) {
  return catch_errors(directory, [&] {
    for (const auto& entry : fs::directory_iterator{directory}) {
      if (names.size() >= limit)
        return;
      if (auto name = entry.path().filename().string(); is_object_name(name))
        names.push_back(std::move(name));
    }
  });
}

void sync_path(const fs::path& path) {
  const auto file = open_path(path);
  write_back_in_steps(file);
  checked(::fsync(file.raw()), "fsync");
  watched_thread::note_progress();
}

result copy_objects(const std::string& from, const std::string& to,
                    const object_filter& is_wanted) {
  return catch_errors(from + " to " + to, [&] {
    create_private_directory(to);
    for (const auto& entry : fs::directory_iterator{from}) {
      const auto name = entry.path().filename();
      if (!is_object_name(name.string())
          || (is_wanted && !is_wanted(name.string())))
        continue;
      if (fs::exists(to / name)
          && (is_intact(to / name) || !is_intact(entry.path())))
        continue;
      fs::remove(to / name);
      try {
        link_or_copy(entry.path(), to / name);
        sync_path(to / name);
      } catch (const std::system_error&) {
        if (fs::exists(entry.path()))
          throw;
        fs::remove(to / name);
      }
    }
    sync_path(to);
  });
}

} // namespace caucus::files
