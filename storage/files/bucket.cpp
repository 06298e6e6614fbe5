// Stores objects in an S3-compatible bucket, with or without versioning.
#include "storage/files/digest.hpp"
#include "storage/files/object_store.hpp"
#include "storage/files/s3_client.hpp"
#include "support/encoding/url.hpp"
#include "support/freed_by.hpp"
#include "support/memory_guard.hpp"

#include <algorithm>
#include <set>

namespace caucus::files {

namespace {

using input_stream = std::unique_ptr<std::FILE, freed_by<&std::fclose>>;

constexpr std::size_t listing_bytes_max = 4 * 1024 * 1024; // 1,000 names

/// Whether the server has rejected a request for good.
bool is_refusal(const s3_response& response) {
  return response.status >= 400 && !response.is_transient;
}

class bucket_store final : public object_store {
public:
  bucket_store(const store_access& access, const std::atomic<bool>& stopping,
               outbound_proxy proxy)
    : object_store(access.url), client_(access, stopping, std::move(proxy)) {
    kept().set({.is_swept = false});
  }

  result put(const std::string& name, const local_file& source) override {
    const input_stream in{std::fopen(source.path.c_str(), "rbe")};
    return upload(name, in.get(), source.size, source.sha256);
  }

  result write(const std::string& name, const std::string& text) override {
    auto* buffer = const_cast<char*>(text.data()); // the stream is read-only
    const input_stream in{::fmemopen(buffer, text.size(), "rb")};
    return upload(name, in.get(), text.size(), sha256_hex(text));
  }

  result read(const std::string& name, std::uint64_t offset,
              std::size_t length) override {
    const auto last = offset + std::max<std::size_t>(length, 1) - 1;
    auto response = client_.send(
      {.name = name,
       .range = std::to_string(offset) + '-' + std::to_string(last),
       .response_bytes_max = length});
    auto& found = response.content;
    if (response.status == 416) // the object ends before `offset`
      return {};
    if (found.ok() && response.status != 206 && offset != 0)
      return failure(url() + ": the server does not support range requests");
    found.bytes.resize(std::min(found.bytes.size(), length));
    return std::move(found);
  }

  /// With versioning, a DELETE request without a version id only adds a delete
  /// marker. It comes first, because it also works under Object Lock.
  result remove(const std::string& name) override {
    auto hidden = client_.send({"DELETE", name}).content;
    return hidden.code == outcome::failed ? hidden : remove_old_versions(name);
  }

  result list(const std::string& directory, const std::string& prefix,
              std::vector<std::string>& names) override {
    const auto path = client_.make_key(directory);
    std::string next;
    do {
      const auto page = send_query(make_list_query(path + prefix, next));
      if (!page.content.ok())
        return failure(page.content.problem);
      auto listing = read_s3_listing(page.content.bytes, path);
      if (!listing)
        return failure(url() + ": " + listing.error());
      next = listing->next;
      try {
        for (auto& name : listing->names)
          push_checked(names, std::move(name));
      } catch (const memory_shortage& error) {
        return failure(url() + ": " + error.what());
      }
    } while (!next.empty());
    return {};
  }

  result list_deleted(const std::string& directory, version_cursor& cursor,
                      std::vector<std::string>& names) override {
    s3_versions page;
    if (auto listed = list_versions(directory, {}, cursor, page); !listed.ok())
      return listed;
    cursor = page.next;
    std::set<std::string> deleted;
    for (const auto& version : page.versions)
      if (version.is_latest && version.is_marker)
        deleted.insert(version.name);
    for (const auto& version : page.versions)
      if (deleted.erase(version.name) > 0)
        names.push_back(version.name);
    return {};
  }

  result remove_old_versions(const std::string& name) override {
    s3_versions page;
    if (auto listed = list_versions({}, name, {}, page); !listed.ok())
      return listed;
    auto& versions = page.versions;
    // Longer names with the same prefix come later in the listing.
    const bool has_more
      = !page.next.key.empty()
        && std::ranges::count(versions, name, &s3_version::name)
             == std::ssize(versions);
    // The current delete marker goes last, or an old version would reappear.
    std::erase_if(versions, [&](const s3_version& version) {
      return version.name != name
             || (version.is_latest && (has_more || !version.is_marker));
    });
    std::ranges::stable_sort(versions, {}, &s3_version::is_latest);
    for (const auto& version : versions) {
      const auto response = client_.send(
        {"DELETE", name, "?versionId=" + url_encoded(version.id)});
      if (response.content.ok() || response.status == 404)
        continue;
      if (!is_refusal(response))
        return failure(response.content.problem);
      note_refusal(response);
      return {};
    }
    if (has_more)
      note_refusal({failure(url() + ": " + name
                            + " has too many versions to delete at once")});
    return {};
  }

private:
  result upload(const std::string& name, std::FILE* content, std::uint64_t size,
                const std::string& sha256) {
    if (content == nullptr)
      return failure("cannot open the local copy of " + name);
    auto stored = client_.send({.method = "PUT",
                                .name = name,
                                .upload = content,
                                .upload_bytes = size,
                                .upload_sha256 = sha256});
    return stored.content.ok() ? result{}
                               : failure(std::move(stored.content.problem));
  }

  s3_response send_query(std::string query) {
    return client_.send(
      {.query = std::move(query), .response_bytes_max = listing_bytes_max});
  }

  /// Leaves `page` empty if the bucket does not list versions.
  result list_versions(const std::string& directory, const std::string& prefix,
                       const version_cursor& after, s3_versions& page) {
    if (lacks_versioning_)
      return {};
    const auto path = client_.make_key(directory);
    const auto response = send_query(make_versions_query(path + prefix, after));
    if (response.status == 501)
      lacks_versioning_ = true;
    // A bucket without versioning needs no permission to list versions.
    else if (is_refusal(response) && client_.has_seen_versions())
      note_refusal(response);
    if (!response.content.ok())
      return is_refusal(response) ? result{}
                                  : failure(response.content.problem);
    auto parsed = read_s3_versions(response.content.bytes, path);
    if (!parsed)
      return failure(url() + ": " + parsed.error());
    page = std::move(*parsed);
    return {};
  }

  void note_refusal(const s3_response& response) {
    kept().update([&](kept_versions& state) {
      state.is_locked = response.names_lock;
      state.cause = response.names_lock ? url() + ": Object Lock protects them"
                                        : response.content.problem;
      ++state.refusals;
    });
  }

  s3_client client_;
  std::atomic<bool> lacks_versioning_{false};
};

} // namespace

object_store_ptr open_bucket(const store_access& access,
                             const std::atomic<bool>& stopping,
                             const outbound_proxy& proxy) {
  return std::make_shared<bucket_store>(access, stopping, proxy);
}

object_store_ptr open_store(const std::string& url,
                            const std::atomic<bool>& stopping,
                            const outbound_proxy& proxy) {
  return is_bucket(url) ? open_bucket({url}, stopping, proxy)
                        : open_directory(url);
}

} // namespace caucus::files
