// Stores each object as a file with the same name. A file is written and synced
// in the subdirectory `unfinished`, and then renamed into place.
#include "storage/files/folder.hpp"

#include "storage/files/digest.hpp"
#include "storage/files/object_store.hpp"
#include "support/file.hpp"
#include "support/memory_guard.hpp"

#include <algorithm>
#include <fcntl.h>
#include <filesystem>
#include <functional>

namespace caucus::files {

namespace {

namespace fs = std::filesystem;

result catch_errors(const std::string& folder,
                    const std::function<void()>& work) {
  try {
    work();
    return {};
  } catch (const std::system_error& error) {
    return failure(folder + ": " + error.code().message());
  } catch (const memory_shortage& error) {
    return failure(folder + ": " + error.what());
  }
}

fd open_path(const fs::path& path, int flags = O_RDONLY) {
  return fd{static_cast<int>(
    checked(::open(path.c_str(), flags | O_CLOEXEC, 0666), "open"))};
}

void create_private_folder(const fs::path& folder) {
  if (folder.empty() || fs::is_directory(folder))
    return;
  create_private_folder(folder.parent_path());
  if (!fs::create_directory(folder))
    return;
  fs::permissions(folder, fs::perms::owner_all);
  sync_path(folder / "..");
}

void link_or_copy(const fs::path& from, const fs::path& to) {
  if (::link(from.c_str(), to.c_str()) != 0)
    fs::copy_file(from, to);
}

bool is_object_name(std::string_view name) {
  return name.size() >= sha256_digits
         && name.find_first_not_of("0123456789abcdef") >= sha256_digits;
}

class folder_store final : public object_store {
public:
  using object_store::object_store;

  result put(const std::string& name, const local_file& source) override {
    return install(
      name, [&](const fs::path& draft) { link_or_copy(source.path, draft); });
  }

  result write(const std::string& name, const std::string& text) override {
    if (auto made = catch_errors(
          url(), [&] { create_private_folder((root_ / name).parent_path()); });
        !made.ok())
      return made;
    return install(name, [&](const fs::path& draft) {
      const auto file = open_path(draft, O_WRONLY | O_CREAT | O_EXCL);
      write_all(file, text);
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
        count = checked(::pread(file.raw(), &bytes[filled], length - filled,
                                static_cast<off_t>(offset + filled)),
                        "pread");
        filled += static_cast<std::size_t>(count);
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
      if (fs::exists(drafts_)) // a crash during a put leaves a temporary file
        for (const auto& draft : fs::directory_iterator{drafts_})
          if (draft.path().stem() == name && fs::remove(draft.path()))
            sync_path(drafts_);
      fs::remove(root_ / name);
      sync_path((root_ / name).parent_path());
    });
  }

  result list(const std::string& folder, const std::string& prefix,
              std::vector<std::string>& names) override {
    return catch_errors(url(), [&] {
      if (!fs::exists(root_ / folder))
        return;
      for (const auto& entry : fs::directory_iterator{root_ / folder})
        if (auto name = entry.path().filename().string();
            name.starts_with(prefix))
          push_checked(names, std::move(name));
    });
  }

private:
  result install(const std::string& name,
                 const std::function<void(const fs::path&)>& fill) {
    const auto path = root_ / name;
    const auto draft = path.parent_path() / drafts_folder
                       / (path.filename().string() + '.' + random_hex());
    auto installed = catch_errors(url(), [&] {
      fs::create_directory(draft.parent_path());
      fill(draft);
      sync_path(draft);
      fs::rename(draft, path);
      sync_path(path.parent_path());
    });
    // Unlink even after success: rename(2) does nothing if both paths are hard
    // links to the same file.
    ::unlink(draft.c_str());
    return installed;
  }

  const fs::path root_{url()};
  const fs::path drafts_{root_ / drafts_folder};
};

} // namespace

object_store_ptr open_folder(std::string path) {
  return std::make_shared<folder_store>(std::move(path));
}

result list_objects(const std::string& folder, std::size_t limit,
                    std::vector<std::string>& names) {
  return catch_errors(folder, [&] {
    for (const auto& entry : fs::directory_iterator{folder}) {
      if (names.size() >= limit)
        return;
      if (auto name = entry.path().filename().string(); is_object_name(name))
        names.push_back(std::move(name));
    }
  });
}

void sync_path(const fs::path& path) {
  checked(::fsync(open_path(path).raw()), "fsync");
}

result copy_objects(const std::string& from, const std::string& to,
                    const object_filter& is_wanted) {
  return catch_errors(from + " to " + to, [&] {
    create_private_folder(to);
    for (const auto& entry : fs::directory_iterator{from}) {
      const auto name = entry.path().filename();
      if (!is_object_name(name.string()) || fs::exists(to / name)
          || (is_wanted && !is_wanted(name.string())))
        continue;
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
