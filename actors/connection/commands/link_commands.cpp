// Fetches a link preview, stores its image and signs the result.
#include "actors/connection/commands/file_commands.hpp"
#include "actors/connection/commands/handlers.hpp"
#include "auth/signed_codes.hpp"

namespace caucus {

namespace {

bool is_preview_allowed(const client_context& client) {
  const auto mode = client.node().settings.get().link_previews;
  return mode == link_preview_mode::all
         || (mode == link_preview_mode::people && !client.is_api_client());
}

/// Stores the preview image as an upload of the caller, so it expires unless a
/// message uses it. The hash is fixed in advance, so the caller cannot
/// substitute another image.
task<file_id> store_picture(command_context context,
                            frame::link_preview request, fetched_link fetched) {
  const frame::file_begin upload{request.conv, fetched.picture.size(),
                                 "link-preview", fetched.picture_type,
                                 request.cid};
  const auto begun
    = AWAIT(begin_upload(context, upload, fetched.picture_sha256));
  const auto file = get<frame::file_status>(begun).file;
  if (file.sha256 != fetched.picture_sha256) // idempotency key was reused
    co_return error_with(errc::conflict);
  if (file.state != file_state::begun)
    co_return file.id;
  const auto self = context.client.self;
  const auto transfers = context.client.node().actors.transfers;
  const part_call finish{part_op::finish, file.id, file.owner, file.size};
  auto append = finish;
  append.op = part_op::append;
  append.bytes = std::move(fetched.picture);
  AWAIT(ask(self, transfers, std::move(append)));
  AWAIT(ask(self, transfers, finish));
  co_return file.id;
}

} // namespace

reply_task run_in_connection(command_context context,
                             frame::link_preview request) {
  const auto& client = context.client;
  if (!is_preview_allowed(client))
    co_return error_with(
      errc::forbidden,
      "link previews are disabled for you by the `link-previews` setting");
  auto fetched = AWAIT(ask(client.self, client.node().actors.previewer,
                           fetch_link{context.by.user, request.url}));
  if (!fetched.preview)
    co_return frame::link_previewed{};
  auto preview = *fetched.preview;
  if (!fetched.picture.empty()) {
    // The preview has no image if the upload fails, for example without a file
    // store, free space or the `upload` permission.
    const auto stored
      = AWAIT_RESULT(store_picture(context, request, std::move(fetched)));
    preview.picture = stored ? *stored : file_id{};
  }
  co_return frame::link_previewed{
    preview,
    auth::make_preview_code(*client.services->tokens, preview, context.now())};
}

caf::error attach_link_preview(const client_context& client,
                               const acting_user& by, frame::msg_send& send) {
  if (send.preview_code.empty())
    return {};
  link_preview_data preview;
  const auto error = auth::verify_preview_code(
    *client.services->tokens, std::exchange(send.preview_code, {}),
    client.node().now(), preview);
  if (error == errc::bad_token)
    return error_with(errc::bad_request,
                      "`link_preview` must be a `code` from `link.preview`");
  if (error == errc::none && is_preview_allowed(client)
      && own_rights(by.rights).has(right::link_preview))
    send.preview = std::move(preview);
  return {};
}

} // namespace caucus
