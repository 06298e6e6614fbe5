// Limits of uploaded files, and of their collector.
#pragma once

#include "model/limits/file_store.hpp"

#include <cstdint>

namespace caucus::limits {

/// `--max-file`, in bytes. Beyond: `too_large`.
inline constexpr std::uint64_t max_file_default = 100ULL << 20;
/// `--file-quota`, in bytes. Beyond: `quota_exceeded`.
inline constexpr std::uint64_t file_quota_default = 10ULL << 30;
/// Every client loads an avatar or a thumbnail unasked. Beyond: `too_large`.
inline constexpr std::uint64_t avatar_bytes_max = 1 << 20;

/// Pixels of an image that clients show unasked. A browser needs 4 bytes for
/// each. The lower limit is for files of up to `avatar_bytes_max`, and the
/// higher one fits a photo of 50 megapixels. Beyond: `too_large`.
inline constexpr std::uint64_t small_image_pixels_max = 4096 * 4096;
inline constexpr std::uint64_t image_pixels_max = 52'000'000;

/// Files of a message, and ids in `file.link`. Beyond: `bad_request`.
inline constexpr std::size_t message_files_max = 10;
inline constexpr std::size_t file_links_max = 100;
/// A picture's preview, and its width or height. Beyond: `bad_request`.
inline constexpr std::size_t preview_bytes_max = 64;
inline constexpr std::uint32_t picture_side_max = 1'000'000;
/// A file's name or type as it is sent. Beyond: `bad_request`.
inline constexpr std::size_t file_label_bytes_max = 4096;
/// Beyond: the name is cut before its extension.
inline constexpr std::size_t file_name_bytes_max = 255;
/// Beyond: the type becomes application/octet-stream.
inline constexpr std::size_t file_type_bytes_max = 127;

/// The time to finish an upload, and then to attach it. Beyond: it is deleted.
inline constexpr std::chrono::hours upload_lifetime{24};
/// A put has ended this long after its start, also by another node's clock.
inline constexpr auto put_time_max = 2 * store_call_max;

/// Files that one command releases or forgets. Beyond: another step.
inline constexpr std::size_t file_step_max = 64;
/// How often a leader looks for expired uploads, and how long it deletes
/// nothing after the store has failed.
inline constexpr std::chrono::minutes upload_expiry_poll{1};
inline constexpr std::chrono::seconds collector_retry{3};

} // namespace caucus::limits
