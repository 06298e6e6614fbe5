// A request whose body, or whose answer, is too large for memory.
#pragma once

#include "model/limits/transfers.hpp"
#include "net/admission/ip_prefix_slots.hpp"
#include "net/http/http_call.hpp"
#include "net/transfer/file_service.hpp"

#include <memory>

namespace caucus::net {

/// What a transfer does with its connection, one thing at a time.
///
/// Thread: the I/O thread's. If the client leaves or stalls, the connection
/// drops the transfer, and calls no handler.
class http_stream {
public:
  virtual ~http_stream() = default;

  using on_piece = std::function<void(std::string bytes, bool is_last)>;

  /// A header of the request. Empty: there is none.
  [[nodiscard]] virtual std::string_view field(std::string_view name) const = 0;

  /// False: the buffer budget has room only for small pieces.
  [[nodiscard]] virtual bool has_buffer_room() const = 0;

  /// Charges the next piece of the response while the file store reads it.
  virtual void reserve_piece(std::size_t bytes) = 0;

  /// The owner of a new session. Null if the node is full or stopping.
  virtual std::shared_ptr<session_events> accept() = 0;

  /// Reads about limits::upload_piece_bytes of the request's body. Nothing is
  /// read between two calls, so TCP slows the client down.
  virtual void read_piece(on_piece then) = 0;

  /// Sends a whole answer, and ends the transfer.
  virtual void respond(http_response response) = 0;

  /// Sends the next piece of an answer: its headers the first time, and its
  /// `body` each time. Null `then`: it is the last one.
  virtual void write_piece(http_response piece, std::function<void()> then) = 0;

  /// Closes the connection: the only way to fail after the headers.
  virtual void cut() = 0;
};

struct transfer_context {
  http_stream& stream;
  http_request request;
  std::shared_ptr<file_service> files;
  ip_prefix_slots& slots;
  http_call::defer post; // any thread may call it
};

/// Lifetime: only its connection owns it. Thread: the I/O thread's.
class http_transfer : public std::enable_shared_from_this<http_transfer> {
public:
  explicit http_transfer(transfer_context context)
    : context_(std::move(context)) {}
  http_transfer(const http_transfer&) = delete;
  http_transfer& operator=(const http_transfer&) = delete;

  virtual ~http_transfer() { context_.request.from.client.leave(); }

  virtual void start() = 0;

protected:
  /// Call it once, before the first piece. False: answer `no_slot()`.
  [[nodiscard]] bool acquire_slot() {
    slot_ = context_.slots.acquire(context_.request.from.address);
    return slot_ != nullptr;
  }

  [[nodiscard]] static http_response no_slot() {
    return http_error(errc::unavailable, "too many concurrent file transfers");
  }

  /// Returns a function for any thread. It runs `then` later on the I/O thread,
  /// unless the transfer has ended.
  template <class Answer>
  std::function<void(Answer)> resume_with(std::function<void(Answer)> then) {
    return
      [weak = weak_from_this(), post = context_.post, then](Answer answer) {
        post([weak, then, answer = std::move(answer)]() mutable {
          if (const auto self = weak.lock())
            then(std::move(answer));
        });
      };
  }

  transfer_context context_;

private:
  ip_prefix_slots::slot slot_;
};

/// For a request that `is_upload_path`: tus 1.0.0.
[[nodiscard]] std::shared_ptr<http_transfer>
make_upload(transfer_context context);

/// For a request that `is_download_path`.
[[nodiscard]] std::shared_ptr<http_transfer>
make_download(transfer_context context);

} // namespace caucus::net
