// Streams the file for a signed download URL.
#include "model/limits/files.hpp"
#include "net/transfer/file_headers.hpp"
#include "net/transfer/http_transfer.hpp"
#include "support/image_header.hpp"

#include <algorithm>

namespace caucus::net {

namespace {

class file_download final : public http_transfer {
public:
  using http_transfer::http_transfer;

  void start() override {
    const auto& request = context_.request;
    auto& stream = context_.stream;
    if (request.method == http_method::options)
      return stream.respond({.status = 204});
    if (request.method != http_method::get && !is_head())
      return stream.respond(http_bad_method("GET, HEAD"));
    auto file = context_.files->open_address(
      path_of(request.target).substr(downloads_prefix.size()));
    if (!file)
      return stream.respond(http_error(
        errc::forbidden, "this download URL is invalid, or has expired"));
    file_ = std::move(*file);
    if (const auto known = stream.field("If-Range");
        !is_head() && !must_check_image() && (known.empty() || known == etag()))
      range_ = read_range(stream.field("Range"), file_.size);
    left_ = range_.value_or(byte_range{0, file_.size});
    if (left_.begin == left_.end)
      return stream.respond(range_ ? reject_range() : make_head());
    if (!acquire_slot())
      return stream.respond(no_slot());
    read_next();
  }

private:
  [[nodiscard]] bool is_head() const {
    return context_.request.method == http_method::head;
  }

  /// Guards against decompression bombs. Browsers decode an <img> regardless of
  /// its declared type, so `?image` serves a file only if its header shows an
  /// acceptable pixel count.
  [[nodiscard]] bool must_check_image() const {
    return !has_begun_ && !is_head()
           && query_has(context_.request.target, "image");
  }

  [[nodiscard]] std::optional<http_response>
  check_image(std::string_view first_piece) const {
    const auto image = read_image_header(first_piece);
    if (!image)
      return http_problem(
        415, errc::bad_request,
        "the file is not a PNG, JPEG, GIF, WebP or BMP image");
    if (image->pixels > (file_.size <= limits::avatar_bytes_max
                           ? limits::small_image_pixels_max
                           : limits::image_pixels_max))
      return http_error(errc::too_large, "the image has too many pixels");
    return std::nullopt;
  }

  /// Browsers resume an interrupted download only if it has an ETag.
  [[nodiscard]] std::string etag() const { return '"' + file_.object + '"'; }

  /// Response headers are sent only after the first chunk has been read, so
  /// that a file store error can be reported. HEAD reads one byte for the same
  /// reason.
  void read_next() {
    const auto bytes_max
      = must_check_image() || context_.stream.has_buffer_space()
          ? limits::download_piece_bytes
          : limits::throttled_piece_bytes;
    const auto length = std::min<std::uint64_t>(left_.end - left_.begin,
                                                is_head() ? 1 : bytes_max);
    context_.stream.reserve_piece(length);
    context_.files->read_piece(
      {file_.object, file_.size, left_.begin, length, context_.request.from},
      resume_with<file_response>(
        [this](file_response response) { send_piece(std::move(response)); }));
  }

  void send_piece(file_response response) {
    auto& stream = context_.stream;
    if (response.error == errc::none && must_check_image())
      if (auto rejection = check_image(response.bytes))
        return stream.respond(std::move(*rejection));
    const bool is_first = !std::exchange(has_begun_, true);
    if (response.error != errc::none)
      return is_first
               ? stream.respond(http_error(response.error, response.text))
               : stream.cut();
    auto piece = is_first ? make_head() : http_response{};
    left_.begin += response.bytes.size();
    piece.body = std::move(response.bytes);
    if (is_head() || left_.begin == left_.end)
      return stream.write_piece(std::move(piece), nullptr);
    stream.write_piece(std::move(piece), [this] { read_next(); });
  }

  [[nodiscard]] http_response make_head() const {
    // Never echo an arbitrary uploaded Content-Type: the web client's CSP
    // trusts all scripts and style sheets from this origin.
    const auto type = inline_type_of(file_.type);
    const bool is_inline
      = !type.empty() && !query_has(context_.request.target, "download");
    http_response head{.status = range_ ? 206U : 200U};
    head.content_type = type.empty() ? "application/octet-stream" : type;
    head.length = left_.end - left_.begin;
    head.private_for_s = static_cast<unsigned>(file_.valid_for.count());
    head.headers
      = {{"Accept-Ranges", "bytes"},
         {"ETag", etag()},
         {"Content-Disposition", content_disposition(is_inline, file_.name)}};
    if (range_)
      head.headers.emplace_back("Content-Range",
                                "bytes " + std::to_string(range_->begin) + '-'
                                  + std::to_string(range_->end - 1) + '/'
                                  + std::to_string(file_.size));
    return head;
  }

  [[nodiscard]] http_response reject_range() const {
    auto result = http_problem(416, errc::bad_request,
                               "the requested range is outside the file");
    result.headers
      = {{"Content-Range", "bytes */" + std::to_string(file_.size)}};
    return result;
  }

  signed_file file_;
  std::optional<byte_range> range_; // empty: the whole file
  byte_range left_;
  bool has_begun_ = false;
};

} // namespace

std::shared_ptr<http_transfer> make_download(transfer_context context) {
  return std::make_shared<file_download>(std::move(context));
}

} // namespace caucus::net
