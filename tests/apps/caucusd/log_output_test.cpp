// Tests the log's behaviour when nothing reads its pipe.
#include "apps/caucusd/log_output.hpp"

#include <doctest/doctest.h>

#include <atomic>
#include <poll.h>
#include <unistd.h>

namespace log_output_test {

TEST_CASE("each line for a full pipe is written later, or counted as dropped") {
  int ends[2]{};
  REQUIRE(::pipe(ends) == 0);
  const auto dropped = std::make_shared<std::atomic<std::size_t>>(0);
  const auto output = caucus::node::log_output::start(
    ends[1], [dropped](std::uint64_t lines) { *dropped += lines; });
  constexpr std::size_t count = 500;
  std::string line(10'000, 'x');
  for (std::size_t i = 0; i < count; ++i)
    output->write(line);
  std::size_t received = 0;
  pollfd readable{ends[0], POLLIN, 0};
  while (received + *dropped * line.size() < count * line.size())
    if (::poll(&readable, 1, 10) > 0)
      received
        += static_cast<std::size_t>(::read(ends[0], line.data(), line.size()));
  CHECK(dropped->load() > 0);
  CHECK(received == (count - dropped->load()) * line.size());
  for (const int end : ends)
    ::close(end);
}

} // namespace log_output_test
