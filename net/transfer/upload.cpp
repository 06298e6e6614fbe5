// Handles tus 1.0.0 requests (https://tus.io/protocols/resumable-upload). Each
// request first runs a client command, which checks the token, permissions and
// rate limits.
#include "model/limits.hpp"
#include "net/protocol/field_reader.hpp"
#include "net/transfer/file_headers.hpp"
#include "net/transfer/http_transfer.hpp"
#include "support/encoding/json_writer.hpp"

namespace caucus::net {

namespace {

constexpr const char* tus_version = "1.0.0";

class tus_request final : public http_transfer {
public:
  using http_transfer::http_transfer;

  ~tus_request() override {
    if (call_)
      call_->abandon();
  }

  void start() override {
    auto id = path_of(context_.request.target).substr(uploads_path.size());
    take_part(id);
    id_ = id;
    method_ = field("X-HTTP-Method-Override");
    if (method_.empty())
      method_ = method_name(context_.request.method);
    if (method_ == "OPTIONS")
      return describe_server();
    if (field("Tus-Resumable") != tus_version)
      return reject_version();
    // Reject the `as` parameter (the user to act on behalf of). Silently
    // ignoring it would run the upload with the backend's own permissions.
    if (query_has(context_.request.target, "as"))
      return reject("use the `Caucus-User` header instead of `as`");
    if (id_.empty())
      return method_ == "POST" ? create()
                               : respond(http_bad_method("POST, OPTIONS"));
    if (!valid_file_id(id_))
      return respond(unknown_upload());
    if (method_ == "HEAD")
      return run_for_id("file.info", [this] { find_offset(); });
    if (method_ == "PATCH")
      return patch();
    if (method_ == "DELETE")
      return run_for_id("file.info", [this] { cancel({.status = 204}); });
    respond(http_bad_method("HEAD, PATCH, DELETE, OPTIONS"));
  }

private:
  using step = std::function<void()>;

  [[nodiscard]] std::string_view field(std::string_view name) const {
    return context_.stream.field(name);
  }

  // -- HTTP methods -----------------------------------------------------------

  void describe_server() {
    http_response response{.status = 204};
    response.headers
      = {{"Tus-Version", tus_version},
         {"Tus-Extension", "creation,expiration,termination"},
         {"Tus-Max-Size", std::to_string(context_.files->max_file())}};
    respond(std::move(response));
  }

  void create() {
    const auto size = parse_number<std::uint64_t>(field("Upload-Length"));
    if (!size)
      return reject("`Upload-Length` must be the size of the file");
    const auto metadata = read_upload_metadata(field("Upload-Metadata"));
    if (!metadata)
      return reject("the values of `Upload-Metadata` must be base64");
    std::string command = "{";
    json_fields put{command};
    put("size", *size);
    if (!metadata->conv.empty())
      put("conv", metadata->conv);
    if (!metadata->filename.empty())
      put("name", metadata->filename);
    if (!metadata->filetype.empty())
      put("type", metadata->filetype);
    if (!metadata->cid.empty())
      put("cid", metadata->cid);
    run("file.begin", std::move(command), [this] {
      if (size_ == 0 && !is_stored_) // clients send no PATCH for an empty file
        return call_part(part_op::append, [this] {
          call_part(part_op::finish, [this] { respond_created(); });
        });
      respond_created();
    });
  }

  void find_offset() {
    if (is_stored_)
      return respond(progress(200));
    call_part(part_op::read_offset, [this] { respond(progress(200)); });
  }

  void patch() {
    if (field("Content-Type") != "application/offset+octet-stream")
      return respond(
        http_problem(415, errc::bad_request,
                     "`Content-Type` must be application/offset+octet-stream"));
    const auto offset = parse_number<std::uint64_t>(field("Upload-Offset"));
    if (!offset)
      return reject("`Upload-Offset` must be a non-negative integer");
    offset_ = *offset;
    run_for_id("file.info", [this] {
      if (offset_ > size_ || is_stored_ != (offset_ == size_))
        return respond(
          http_error(errc::conflict, "the upload offset does not match"));
      if (leading_number(field("Content-Length")) > size_ - offset_)
        return respond(too_long());
      if (is_stored_)
        return respond(progress(204));
      if (!acquire_slot())
        return respond(no_slot());
      copy_piece();
    });
  }

  void copy_piece() {
    context_.stream.read_piece([this](std::string bytes, bool is_last) {
      if (bytes.size() > size_ - offset_)
        return respond(too_long());
      const bool completes = offset_ + bytes.size() == size_;
      const auto go_on = [this, completes, is_last] {
        if (completes)
          call_part(part_op::finish, [this] { respond(progress(204)); });
        else if (is_last)
          respond(progress(204));
        else
          copy_piece();
      };
      call_part(part_op::append, go_on, std::move(bytes));
    });
  }

  /// Requires that an earlier command has verified the upload's owner. Deleting
  /// the partial upload is best effort: its node also cleans up periodically.
  void cancel(http_response response) {
    run_for_id("file.cancel", [this, response] {
      context_.files->call_part({part_op::remove, file_id{id_}},
                                [](const file_response&) {});
      respond(response);
    });
  }

  // -- calls to the node ------------------------------------------------------

  void run_for_id(std::string_view op, step then) {
    std::string command = "{";
    json_fields{command}("id", id_);
    run(op, std::move(command), std::move(then));
  }

  /// `command` is a JSON object with the op's fields, without the closing
  /// brace.
  void run(std::string_view op, std::string command, step then) {
    const auto token = bearer_token(context_.request.authorization);
    if (token.empty())
      return respond(http_error(errc::bad_token, {}));
    json_fields put{command};
    put("op", op);
    put("rid", http_command::rid);
    if (!context_.request.as.empty())
      put("as", context_.request.as);
    call_ = std::make_shared<http_call>(
      http_command{std::string{token}, command + '}'},
      resume_with<http_response>([this, then](http_response response) {
        if (response.status != 200)
          return respond(std::move(response));
        read_upload(response.body);
        then();
      }),
      context_.post);
    call_->set_address(context_.request.from.address);
    call_->start(context_.stream.accept());
  }

  void read_upload(std::string_view json) {
    using enum field_reader::need;
    auto in = field_reader::of_body(json);
    if (!in.has("id"))
      return;
    id_ = in.text("id", limits::frame_bytes_max);
    user_ = user_id{in.text("user", limits::frame_bytes_max)};
    size_ = in.number("size", optional).value_or(0);
    expires_ms_
      = static_cast<unix_ms>(in.number("expires", optional).value_or(0));
    is_stored_ = in.flag("stored", false);
  }

  void call_part(part_op op, step then, std::string bytes = {}) {
    context_.files->call_part(
      {op, file_id{id_}, user_, size_, offset_, std::move(bytes)},
      resume_with<file_response>([this, then](file_response response) {
        if (response.error == errc::node_not_found)
          return on_part_lost();
        if (response.error == errc::too_large) // no retry can succeed
          return cancel(http_error(response.error, response.text));
        if (response.error != errc::none)
          return respond(http_error(response.error, response.text));
        offset_ = response.offset;
        then();
      }));
  }

  /// Makes the tus client restart the upload. Clients give up on a 404 for
  /// PATCH, so respond with 503. They then send HEAD, where a 404 triggers a
  /// restart. Cancelling the lost upload releases its quota.
  void on_part_lost() {
    if (method_ == "HEAD")
      return cancel(unknown_upload());
    auto response = http_error(
      errc::unavailable, "the node that holds this upload is unreachable");
    // Cancel the upload, or a retry with the same idempotency key (`cid`) would
    // return the lost upload.
    if (method_ == "POST")
      return cancel(std::move(response));
    respond(std::move(response));
  }

  // -- responses --------------------------------------------------------------

  [[nodiscard]] http_response progress(unsigned status) const {
    http_response response{.status = status};
    response.headers
      = {{"Upload-Offset", std::to_string(is_stored_ ? size_ : offset_)},
         {"Upload-Length", std::to_string(size_)}};
    if (expires_ms_ != 0)
      response.headers.emplace_back("Upload-Expires", http_date(expires_ms_));
    return response;
  }

  /// `Location` is relative, so that it works behind any reverse proxy.
  void respond_created() {
    auto response = progress(201);
    const bool has_slash = path_of(context_.request.target).ends_with('/');
    response.headers.emplace_back("Location",
                                  has_slash ? id_ : "uploads/" + id_);
    respond(std::move(response));
  }

  [[nodiscard]] static http_response unknown_upload() {
    return http_error(errc::message_not_found, "no such upload");
  }

  [[nodiscard]] static http_response too_long() {
    return http_error(errc::too_large, "the data exceeds `Upload-Length`");
  }

  void reject_version() {
    auto response
      = http_problem(412, errc::bad_request, "`Tus-Resumable` must be 1.0.0");
    response.headers = {{"Tus-Version", tus_version}};
    respond(std::move(response));
  }

  void reject(std::string_view why) {
    respond(http_error(errc::bad_request, why));
  }

  void respond(http_response response) {
    // tus-js-client discards its progress after any HEAD error except 423.
    if (method_ == "HEAD" && (response.status == 429 || response.status >= 500))
      response.status = 423;
    response.headers.emplace_back("Tus-Resumable", tus_version);
    context_.stream.respond(std::move(response));
  }

  std::string method_;
  std::string id_;
  std::uint64_t offset_ = 0;
  std::shared_ptr<http_call> call_;
  // The upload's details, from the response to the command that authorised this
  // request.
  user_id user_;
  std::uint64_t size_ = 0;
  unix_ms expires_ms_ = 0;
  bool is_stored_ = false;
};

} // namespace

std::shared_ptr<http_transfer> make_upload(transfer_context context) {
  return std::make_shared<tus_request>(std::move(context));
}

} // namespace caucus::net
