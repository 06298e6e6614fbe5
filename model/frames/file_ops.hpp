// The commands about files, and their replies. The requests of tus run the
// first three.
#pragma once

#include "model/files/file.hpp"
#include "model/frames/cost.hpp"
#include "model/frames/declaration.hpp"
#include "support/version_marks.hpp"

#include <variant>

namespace caucus::frame {

struct file_begin {
  static constexpr unsigned wire_id = 61;

  conv_id conv{};         // empty: for the sender's avatar
  std::uint64_t size = 0; // bytes
  std::string name{};
  std::string type{};
  std::string cid{}; // empty: a repeat begins another upload

  static constexpr declaration declared{.name = "file.begin",
                                        .where = runs_at::conversation,
                                        .sender = user_role::member,
                                        .rank = needs::member,
                                        .does = effect::stores,
                                        .is_paged = false,
                                        .overlap = overlaps::never,
                                        .audit = audited::unless_service};
  using answer = struct file_status;

  void describe(auto& d) {
    d.about("Begins an upload, as the POST of tus does.");
    d.method("beginUpload()");
    d.optional("conv", conv, "Absent: the file is the caller's picture.");
    d.required("size", size, "In bytes.");
    d.optional("name", name, api::opaque(0, limits::file_label_bytes_max));
    d.optional("type", type, api::opaque(0, limits::file_label_bytes_max),
               "The media type.");
    d.optional("cid", cid, api::retry_cid);
    d.error(errc::too_large, "The file is too large.");
    d.error(errc::quota_exceeded, "The caller's space for files is full.");
    d.error(errc::conflict, "The `cid` belongs to another upload.");
  }

  void named_rights(auto& need) const {
    const bool is_avatar = conv.value().empty();
    need.own(right::profile, is_avatar, "for the caller's picture");
    need.in_conversation(right::upload, !is_avatar, "for a conversation");
  }
  static constexpr bool is_compound = true;

  /// Pays for the commands of the file's whole life, and for the copy of its
  /// row in a message. The bytes of the file count for `--file-quota`.
  [[nodiscard]] quota_cost cost() const {
    return {8, 3 * entry_bytes(conv)
                 + 2 * (name.size() + type.size() + cid.size())};
  }
};

struct file_info {
  static constexpr unsigned wire_id = 62;

  file_id id{};

  static constexpr declaration declared{.name = "file.info",
                                        .where = runs_at::own_user,
                                        .sender = user_role::member,
                                        .rank = needs::nothing,
                                        .does = effect::reads,
                                        .is_paged = false,
                                        .overlap = overlaps::with_reads,
                                        .audit = audited::unless_service};
  using answer = struct file_status;

  void describe(auto& d) {
    d.about("Returns the state of an own upload.");
    d.method("uploadInfo(id)");
    d.required("id", id);
    d.error(errc::message_not_found, "The caller has no such upload.");
  }

  void named_rights(auto&) const {}
  static constexpr bool is_compound = true;

  [[nodiscard]] static quota_cost cost() { return {}; }
};

struct file_cancel {
  static constexpr unsigned wire_id = 63;

  file_id id{};

  static constexpr declaration declared{.name = "file.cancel",
                                        .where = runs_at::own_user,
                                        .sender = user_role::member,
                                        .rank = needs::nothing,
                                        .does = effect::takes_away,
                                        .is_paged = false,
                                        .overlap = overlaps::never,
                                        .audit = audited::unless_service};
  using answer = struct done;

  void describe(auto& d) {
    d.about("Deletes an own upload that is not in use.");
    d.method("cancelUpload(id)");
    d.required("id", id);
    d.error(errc::conflict, "The file is in use.");
  }

  void named_rights(auto&) const {}
  static constexpr bool is_compound = true;

  [[nodiscard]] static quota_cost cost() { return {}; }
};

struct file_list {
  static constexpr unsigned wire_id = 65;
  static constexpr version_number added_in = 3;

  std::string after{};
  std::uint32_t limit = 0;

  static constexpr declaration declared{.name = "file.list",
                                        .where = runs_at::all_shards,
                                        .sender = user_role::member,
                                        .rank = needs::nothing,
                                        .does = effect::reads,
                                        .is_paged = true,
                                        .overlap = overlaps::with_reads,
                                        .audit = audited::unless_service};
  using answer = struct file_page;

  void describe(auto& d) {
    d.about("Returns a page of the caller's files, by id.",
            "Includes those in groups that the caller has left.");
    d.method("listUploads()");
    d.optional("after", after, api::list_after);
    d.optional("limit", limit, api::limit);
  }

  void named_rights(auto&) const {}

  [[nodiscard]] static quota_cost cost() { return {}; }
};

struct file_link {
  static constexpr unsigned wire_id = 64;

  std::vector<file_id> ids{}; // sorted, without duplicates
  conv_id conv{};             // INTERNAL: for the audit log

  static constexpr declaration declared{.name = "file.link",
                                        .where = runs_at::all_shards,
                                        .sender = user_role::member,
                                        .rank = needs::nothing,
                                        .does = effect::reads,
                                        .is_paged = true,
                                        .overlap = overlaps::with_reads,
                                        .audit = audited::unless_service};
  using answer = struct file_links;

  void describe(auto& d) {
    d.about(
      "Returns signed addresses of files.",
      "Leaves out the files that the caller may not read, like unknown ones.");
    d.method("fileLinks(ids)");
    d.required("ids", ids, api::list(1, limits::file_links_max));
  }

  void named_rights(auto&) const {}

  [[nodiscard]] quota_cost cost() const {
    return {1 + ids.size() / rows_per_unit, 0};
  }
};

using file_ops
  = std::variant<file_begin, file_info, file_cancel, file_list, file_link>;

// -- replies ------------------------------------------------------------------

/// What `hello` says about uploads.
struct upload_terms {
  std::uint64_t max_file = 0; // bytes
  std::uint64_t quota = 0;    // bytes; 0: no limit
  std::string off{};          // why there are no uploads; empty: there are
  bool thumbnails = false;

  static constexpr std::tuple added_fields{
    added_field{&upload_terms::thumbnails, 3}};

  void describe(auto& d) const {
    d.object("UploadTerms", "Either `off`, or the limits of uploads.");
    d.optional("off", off, "Why there are no uploads.");
    d.optional("max_file", api::when(off.empty(), max_file), "In bytes.");
    d.optional("quota", api::when(off.empty(), quota),
               "In bytes. 0 is no limit.");
    d.optional("thumbnails", api::when(off.empty() && thumbnails, thumbnails),
               "Whether a file may have a `thumbnail`.");
  }
};

struct file_status {
  static constexpr unsigned wire_id = 37;

  file_row file{};
  /// INTERNAL: the lowest role with which the query's viewer may download it.
  /// Absent: nobody may.
  std::optional<user_role> readable_as{};

  void describe(auto& d) const {
    d.object("UploadState", "A file, as its owner sees it.");
    d.required("id", file.id);
    d.required("user", file.owner);
    d.optional("conv", file.conv, "Absent: the file is the owner's picture.");
    d.optional("seq", file.seq, "The entry that has the file.");
    d.optional("name", file.name, api::opaque(0, limits::file_label_bytes_max));
    d.required("size", file.size, "In bytes.");
    d.required("stored", file.state != file_state::begun);
    d.optional("expires",
               api::when(file.state != file_state::attached, file.expires_ms),
               api::time);
  }
};

struct file_page {
  static constexpr unsigned wire_id = 38;

  std::vector<file_status> files{};
  std::string next{};

  void describe(auto& d) const {
    d.object("UploadPage", "The answer to `file.list`.");
    d.required("files", files, api::rows);
    d.optional("next", next, api::next);
  }
};

struct signed_url {
  file_id id{};
  std::string path{};
  unix_ms expires_ms = 0;

  void describe(auto& d) const {
    d.object("FileLink", "An address that needs no token.");
    d.required("id", id);
    d.required("path", path);
    d.required("expires", expires_ms, api::time);
  }
};

struct file_links {
  static constexpr unsigned wire_id = 39;

  std::vector<signed_url> links{};

  void describe(auto& d) const {
    d.object("FileLinkList", "The answer to `file.link`.");
    d.required("links", links, api::list(0, limits::file_links_max));
  }
};

} // namespace caucus::frame
