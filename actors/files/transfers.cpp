// Routes upload chunks to the node that holds the partial upload, and reads
// download chunks from the file store.
#include "actors/files/transfers.hpp"

#include "actors/files/local_parts.hpp"
#include "actors/messages/type_ids.hpp"
#include "actors/runtime/actor_clock.hpp"
#include "auth/signed_codes.hpp"
#include "model/limits/transfers.hpp"
#include "storage/files/checked_reader.hpp"

#include <map>

namespace caucus {

namespace {

/// Blocking; runs on a file worker thread.
net::file_response read_from_store(node_services& services,
                                   files::checked_reader& reader,
                                   const net::piece_request& request) {
  if (request.from.client.has_left())
    return {errc::unavailable};
  auto read = reader.read(
    {request.object, request.size, request.offset, request.length});
  if (read.code == files::outcome::missing)
    return {errc::message_not_found, "this file no longer exists"};
  if (read.code == files::outcome::damaged) // has its own health check
    return {errc::conflict, "the stored file is damaged"};
  if (read.ok()) {
    services.metrics.transferred.downloaded_bytes += request.length;
    ++services.metrics.transferred.downloads.succeeded;
    return {.bytes = std::move(read.bytes)};
  }
  ++services.metrics.transferred.downloads.failed;
  services.events.add(log_level::warning, "download_failed", {}, read.problem);
  return {errc::unavailable, "the file is temporarily unavailable"};
}

class transfers_state {
public:
  static inline const char* name = "transfers";

  transfers_state(transfers_actor::pointer self, services_ptr services,
                  std::filesystem::path parts)
    : self_(self), services_(std::move(services)),
      parts_(self, services_, std::move(parts)),
      readers_(self, limits::store_reads_max) {}

  transfers_actor::behavior_type make_behavior() {
    return {
      [this](const upload_step& step) { on_upload(step); },
      [this](const download_step& step) {
        readers_.run(
          std::to_string(net::ip_prefix_of(step.request.from.address)),
          [services = services_, reader = reader_, request = step.request] {
            return read_from_store(*services, *reader, request);
          },
          step.done);
      },
      [this](const part_call& call) -> caf::result<part_offset> {
        auto promise = self_->make_response_promise<part_offset>();
        parts_.run(call, [promise](const net::file_response& response) mutable {
          if (response.error == errc::none)
            promise.deliver(part_offset{response.offset});
          else
            promise.deliver(caf::make_error(response.error, response.text));
        });
        return promise;
      },
      [this](caf::get_atom) { return parts_.unchecked_ms(); },
      [this](caf::tick_atom) { parts_.check_parts(); },
    };
  }

private:
  void on_upload(const upload_step& step) {
    const auto node = node_of(step.call.id);
    if (node == services_->actors.node)
      return parts_.run(step.call, step.done);
    if (step.call.bytes.empty())
      return forward(step.call, step.done);
    auto* turns = &link_turns_
                     .try_emplace(node, limits::forwarded_pieces_max,
                                  limits::transfer_jobs_max)
                     .first->second;
    turns->add(step.call.user.value(), [this, turns,
                                        step](std::optional<std::size_t> slot) {
      if (!slot)
        return step.done(too_many_transfers());
      forward(step.call,
              [turns, slot, done = step.done](net::file_response response) {
                done(std::move(response));
                turns->release(*slot);
              });
    });
  }

  void forward(const part_call& call,
               const net::file_service::on_response& done) {
    const auto link = services_->actors.links.find(node_of(call.id));
    if (!link)
      return done({errc::node_not_found});
    self_->request(link, caf::infinite, call)
      .then([done](const part_offset& next) { done({.offset = next.bytes}); },
            [done](const caf::error& why) {
              done({to_errc(why), text_of(why)});
            });
  }

  transfers_actor::pointer self_;
  services_ptr services_;
  local_parts parts_;
  std::shared_ptr<files::checked_reader> reader_
    = std::make_shared<files::checked_reader>(services_->file_store, [] {
        return in_ms(std::chrono::duration_cast<std::chrono::milliseconds>(
          std::chrono::steady_clock::now().time_since_epoch()));
      });
  file_workers readers_;
  std::map<node_id, fair_pool> link_turns_;
};

class transfers_frontend final : public net::file_service {
public:
  transfers_frontend(services_ptr services,
                     std::shared_ptr<const auth::token_authority> tokens)
    : services_(std::move(services)), tokens_(std::move(tokens)),
      transfers_(services_->actors.transfers) {}

  std::uint64_t max_file() const override {
    return services_->settings.get().max_file;
  }

  std::optional<net::signed_file>
  open_address(std::string_view code) const override {
    const auto now = services_->now();
    auth::file_claims claims;
    if (auth::verify_file_code(*tokens_, code, now, claims) != errc::none)
      return std::nullopt;
    const auto& file = claims.file;
    return net::signed_file{
      file.object, file.size, file.name, file.type,
      std::chrono::seconds{(claims.expires_ms - now) / 1000}};
  }

  void call_part(part_call call, on_response done) override {
    caf::anon_send(transfers_, upload_step{std::move(call), std::move(done)});
  }

  void read_piece(net::piece_request request, on_response done) override {
    // The URL's signing key may have been revoked while this node was down or
    // paused.
    if (!services_->settings.knows_keys(mono_now(&transfers_->home_system())))
      return done({errc::unavailable});
    caf::anon_send(transfers_,
                   download_step{std::move(request), std::move(done)});
  }

private:
  services_ptr services_;
  std::shared_ptr<const auth::token_authority> tokens_;
  transfers_actor transfers_; // a copy: shutdown clears the original
};

} // namespace

transfers_actor spawn_transfers(caf::actor_system& system,
                                services_ptr services,
                                std::filesystem::path parts) {
  std::error_code error;
  std::filesystem::remove_all(parts, error);
  if (error)
    services->events.add(log_level::warning, "part_not_deleted", {},
                         parts.string() + ": " + error.message());
  return system.spawn<transfers_actor::stateful_impl<transfers_state>>(
    std::move(services), std::move(parts));
}

std::shared_ptr<net::file_service>
make_file_service(services_ptr services,
                  std::shared_ptr<const auth::token_authority> tokens) {
  return std::make_shared<transfers_frontend>(std::move(services),
                                              std::move(tokens));
}

} // namespace caucus
