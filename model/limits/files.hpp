// Limits for uploaded files and their garbage collection.
#pragma once

#include "model/limits/file_store.hpp"

#include <cstdint>

namespace caucus::limits {

/// The default of `--max-file`, in bytes. Exceeding the limit returns
/// `too_large`.
inline constexpr std::uint64_t max_file_default = 100ULL << 20;
/// The default of `--file-quota`, in bytes. Exceeding the limit returns
/// `quota_exceeded`.
inline constexpr std::uint64_t file_quota_default = 10ULL << 30;
/// Maximum size of an avatar or thumbnail, which clients load automatically.
/// Exceeding the limit returns `too_large`.
inline constexpr std::uint64_t avatar_bytes_max = 1 << 20;

/// Maximum pixels in an image that clients display automatically; a browser
/// needs 4 bytes per pixel. The lower limit applies to files up to
/// `avatar_bytes_max`, and the higher one fits a 50-megapixel photo. Exceeding
/// the limit returns `too_large`.
inline constexpr std::uint64_t small_image_pixels_max = 4096 * 4096;
inline constexpr std::uint64_t image_pixels_max = 52'000'000;

/// Maximum attachments per message, and file ids per `file.link` request.
/// Exceeding the limit returns `bad_request`.
inline constexpr std::size_t message_files_max = 10;
inline constexpr std::size_t file_links_max = 100;
/// Maximum size of an image's blurred placeholder, and maximum width or height.
/// Exceeding the limit returns `bad_request`.
inline constexpr std::size_t preview_bytes_max = 64;
inline constexpr std::uint32_t picture_side_max = 1'000'000;
/// Maximum size of a file name or MIME type in a request. Exceeding the limit
/// returns `bad_request`.
inline constexpr std::size_t file_label_bytes_max = 4096;
/// Longer file names are truncated, keeping the extension.
inline constexpr std::size_t file_name_bytes_max = 255;
/// Longer MIME types are replaced with application/octet-stream.
inline constexpr std::size_t file_type_bytes_max = 127;

/// The time allowed to complete an upload, and again to attach it. Afterwards
/// the upload is deleted.
inline constexpr std::chrono::hours upload_lifetime{24};
/// An upper bound on the duration of a file store write, with a margin for
/// clock skew between nodes.
inline constexpr auto put_time_max = 2 * store_call_max;

/// Maximum files marked for deletion, or deleted, per garbage collection step.
inline constexpr std::size_t file_step_max = 64;
/// How often a shard leader checks for expired uploads, and how long garbage
/// collection pauses after a file store error.
inline constexpr std::chrono::minutes upload_expiry_poll{1};
inline constexpr std::chrono::seconds collector_retry{3};

} // namespace caucus::limits
