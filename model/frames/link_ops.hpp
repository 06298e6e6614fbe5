// The `link.preview` command and its response.
#pragma once

#include "model/conversations/link_preview.hpp"
#include "model/frames/cost.hpp"
#include "model/frames/file_ops.hpp"
#include "model/limits/link_previews.hpp"
#include "support/type_list.hpp"

namespace caucus::frame {

struct link_preview {
  static constexpr unsigned wire_id = 185;
  static constexpr version_number added_in = 3;

  conv_id conv{};
  std::string url{};
  std::string cid{}; // optional idempotency key

  /// `link.preview` is declared as a read outside any conversation, so that a
  /// slow fetch never delays the user's next message. The preview image is
  /// stored as an upload, which is still rejected when the disk is full.
  static constexpr declaration declared{.name = "link.preview",
                                        .where = runs_at::all_shards,
                                        .sender = user_role::member,
                                        .rank = needs::nothing,
                                        .does = effect::reads,
                                        .is_paged = false,
                                        .overlap = overlaps::with_reads,
                                        .audit = audited::unless_service};
  using response = struct link_previewed;

  void describe(auto& d) {
    d.about("Fetches a link preview to attach with `msg.send`.",
            "The preview image is stored as one of the caller's uploads.");
    d.method("previewLink(conv, url)");
    d.required("conv", conv,
               "The conversation that the message will be sent to.");
    d.required("url", url, api::url(1, limits::link_url_bytes_max));
    d.optional("cid", cid, api::text(0, limits::cid_bytes_max),
               "An idempotency key. A retry with the same key does not store "
               "the image again.");
    d.error(errc::forbidden,
            "The `link-previews` setting disables previews for the caller.");
  }

  void named_rights(auto& need) const { need.own(right::link_preview); }
  static constexpr bool is_compound = true;

  /// Charges the rate limit for the maximum web page and image size up front,
  /// so that a client cannot avoid the cost by disconnecting.
  [[nodiscard]] quota_cost cost() const {
    const auto upload = file_begin{.conv = conv, .cid = cid}.cost();
    return {upload.units
              + (limits::link_page_bytes_max + limits::link_picture_bytes_max)
                  / read_bytes_per_unit,
            upload.bytes};
  }
};

using link_ops = type_list<link_preview>;

// -- responses ----------------------------------------------------------------

struct link_previewed {
  static constexpr unsigned wire_id = 185;
  static constexpr version_number added_in = 3;

  std::optional<link_preview_data> preview{};
  std::string code{};

  void describe(auto& d) const {
    d.object("LinkPreviewed", "The response to `link.preview`. Empty if no "
                              "preview is available for the URL.");
    d.optional("card", preview);
    d.optional("code", code,
               "The signed preview. Pass it as `link_preview` to `msg.send`.");
  }
};

} // namespace caucus::frame
