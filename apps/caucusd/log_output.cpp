// Moves writes to the log that could block to a dedicated thread.
#include "apps/caucusd/log_output.hpp"

#include "model/limits/node.hpp"
#include "support/thread_name.hpp"

#include <sys/stat.h>
#include <sys/uio.h>

#include <cerrno>
#include <poll.h>
#include <thread>
#include <unistd.h>
#include <utility>

namespace caucus::node {

namespace {

/// Returns the number of bytes written, which is 0 if the descriptor does not
/// support RWF_NOWAIT. O_NONBLOCK would affect other processes too.
std::size_t write_log_now(int descriptor, std::string_view text) {
  const iovec piece{const_cast<char*>(text.data()), text.size()};
  const auto size = ::pwritev2(descriptor, &piece, 1, -1, RWF_NOWAIT);
  return size > 0 ? static_cast<std::size_t>(size) : 0;
}

/// Ignores errors, because there is nowhere to report them.
void write_log_blocking(int descriptor, std::string_view text) {
  pollfd writable{descriptor, POLLOUT, 0};
  while (!text.empty()) {
    const auto size = ::write(descriptor, text.data(), text.size());
    if (size > 0)
      text.remove_prefix(static_cast<std::size_t>(size));
    else if (size < 0 && (errno == EAGAIN || errno == EINTR))
      ::poll(&writable, 1, -1);
    else
      return;
  }
}

} // namespace

std::shared_ptr<log_output> log_output::start(int descriptor,
                                              drop_reporter report) {
  auto output = std::make_shared<log_output>();
  output->descriptor_ = descriptor;
  struct stat about {};
  output->is_file_ = ::fstat(descriptor, &about) == 0 && S_ISREG(about.st_mode);
  std::thread{&log_output::run, output, std::move(report)}.detach();
  return output;
}

void log_output::write(std::string_view line) {
  std::unique_lock lock{mutex_};
  if (lines_.empty() && !is_file_) // saves two context switches
    line.remove_prefix(write_log_now(descriptor_, line));
  if (line.empty())
    return;
  if (bytes_ >= limits::log_queue_bytes_max) {
    ++dropped_;
    return;
  }
  lines_.push_back({std::string{line}, std::chrono::steady_clock::now()});
  bytes_ += line.size();
  changed_.notify_all();
  const auto number = written_ + lines_.size();
  if (!changed_.wait_for(lock, limits::log_wait,
                         [&] { return is_behind_ || written_ >= number; }))
    is_behind_ = true;
}

void log_output::flush() {
  std::unique_lock lock{mutex_};
  changed_.wait_for(lock, limits::log_stall_time,
                    [this] { return lines_.empty(); });
}

bool log_output::is_stalled() {
  const std::lock_guard lock{mutex_};
  return !lines_.empty()
         && std::chrono::steady_clock::now() - lines_.front().since
              >= limits::log_stall_time;
}

void log_output::run(const drop_reporter& report) {
  name_this_thread("stderr");
  std::unique_lock lock{mutex_};
  for (;;) {
    changed_.wait(lock, [this] { return !lines_.empty(); });
    const auto [text, since] = std::move(lines_.front());
    const auto dropped = lines_.size() == 1 ? std::exchange(dropped_, 0) : 0;
    lock.unlock();
    write_log_blocking(descriptor_, text);
    if (dropped != 0)
      report(dropped);
    lock.lock();
    lines_.pop_front();
    bytes_ -= text.size();
    ++written_;
    if (lines_.empty()
        && std::chrono::steady_clock::now() - since < limits::log_wait)
      is_behind_ = false;
    changed_.notify_all();
  }
}

} // namespace caucus::node
