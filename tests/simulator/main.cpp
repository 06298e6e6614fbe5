// The cluster simulator's command line (docs/internals/simulator.md). Each seed
// runs in a new process, so that an abort or a hang names its seed.
#include "support/text.hpp"
#include "tests/simulator/simulation.hpp"

#include <sys/resource.h>
#include <sys/wait.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <csignal>
#include <cstdio>
#include <cstring>
#include <iostream>
#include <sstream>
#include <thread>
#include <unistd.h>

namespace caucus::simulator {

namespace {

constexpr auto usage = R"(usage: caucus_simulator COMMAND
  run COUNT [FIRST [JOBS]]  run COUNT seeds in parallel
  compare COUNT [FIRST]     run each seed twice, and compare the traces
  seed SEED                 run one seed in this process
  replay SEED               also print faults, logs and client traffic
  trace SEED                also print every actor message
All numbers are positive integers. FIRST is the first seed, by default 1.
)";

/// These catch an endless loop and a deadlock, even with sanitizers.
constexpr rlim_t cpu_seconds_max = 300;
constexpr unsigned wall_seconds_max = 1200;

constexpr std::uint64_t progress_step = 20; // in seeds

const char* program = nullptr;

struct child {
  std::uint64_t seed;
  std::FILE* output;
  pid_t id;
};

/// Executes the binary again, so that each run has different addresses.
child start_child(const char* command, std::uint64_t seed, bool with_stderr) {
  const child started{seed, std::tmpfile(), ::fork()};
  if (started.output == nullptr || started.id < 0) {
    std::perror("cannot start a seed");
    std::exit(2);
  }
  if (started.id > 0)
    return started;
  ::dup2(::fileno(started.output), STDOUT_FILENO);
  if (with_stderr)
    ::dup2(STDOUT_FILENO, STDERR_FILENO);
  const rlimit cpu{cpu_seconds_max, cpu_seconds_max + 1};
  ::setrlimit(RLIMIT_CPU, &cpu);
  ::alarm(wall_seconds_max);
  ::execl("/proc/self/exe", program, command, std::to_string(seed).c_str(),
          nullptr);
  std::_Exit(127);
}

std::string take_output(const child& ended) {
  std::fseek(ended.output, 0, SEEK_END);
  std::string text(static_cast<std::size_t>(std::ftell(ended.output)), '\0');
  std::rewind(ended.output);
  text.resize(std::fread(text.data(), 1, text.size(), ended.output));
  std::fclose(ended.output);
  return text;
}

struct totals {
  void add(const child& ended, int status) {
    const auto text = take_output(ended);
    const auto summary
      = text.substr(std::min(text.rfind("passed: "), text.size()));
    std::size_t nodes = 0, acknowledged = 0, injected = 0, simulated = 0;
    if (status == 0
        && std::sscanf(summary.c_str(), summary_format, &nodes, &acknowledged,
                       &injected, &simulated)
             == 4) {
      ++passed;
      writes += acknowledged;
      faults += injected;
      seconds += simulated;
      return;
    }
    std::cout << "seed " << ended.seed << ": " << text;
    if (const int signal = WTERMSIG(status); WIFSIGNALED(status))
      std::cout << (signal == SIGALRM || signal == SIGXCPU
                      ? "hangs"
                      : ::strsignal(signal))
                << '\n';
    std::cout << "  " << program << " replay " << ended.seed << std::endl;
  }

  void print(std::size_t count, std::chrono::duration<double> elapsed) const {
    rusage used{};
    ::getrusage(RUSAGE_CHILDREN, &used);
    const auto cpu = used.ru_utime.tv_sec + used.ru_stime.tv_sec
                     + (used.ru_utime.tv_usec + used.ru_stime.tv_usec) / 1e6;
    std::printf("%zu of %zu seeds passed: %.0f seeds per hour, %.1f CPU "
                "seconds per seed\n",
                passed, count, count * 3600 / elapsed.count(), cpu / count);
    if (passed > 0)
      std::printf("on average: %.0f acknowledged writes, %.1f faults, %.0f "
                  "simulated seconds\n",
                  writes / passed, faults / passed, seconds / passed);
  }

  std::size_t passed = 0;
  double writes = 0;
  double faults = 0;
  double seconds = 0;
};

bool run_seeds(std::uint64_t count, std::uint64_t first, std::uint64_t jobs) {
  const auto begin = std::chrono::steady_clock::now();
  std::map<pid_t, child> running;
  totals sum;
  for (auto seed = first; seed < first + count || !running.empty();) {
    if (seed < first + count && running.size() < jobs) {
      const auto started = start_child("seed", seed++, true);
      running.emplace(started.id, started);
    } else if (int status = 0; auto ended = running.extract(::wait(&status))) {
      sum.add(ended.mapped(), status);
      if (const auto done = seed - first - running.size();
          done % progress_step == 0 && done < count)
        std::cout << sum.passed << " of " << done << " seeds so far"
                  << std::endl;
    }
  }
  sum.print(count, std::chrono::steady_clock::now() - begin);
  return sum.passed == count;
}

bool compare_traces(std::uint64_t seed) {
  std::vector<std::istringstream> traces;
  bool have_passed = true;
  // A sanitizer's warning on stderr has the process id, and can land in the
  // middle of a line of the buffered trace.
  for (const auto& run :
       {start_child("trace", seed, false), start_child("trace", seed, false)}) {
    int status = 0;
    ::waitpid(run.id, &status, 0);
    have_passed &= status == 0;
    traces.emplace_back(take_output(run));
  }
  std::array<std::string, 2> lines;
  std::size_t count = 0;
  for (; lines[0] == lines[1] && traces[0]; ++count)
    for (const auto i : {0, 1})
      std::getline(traces[i], lines[i].erase());
  std::cout << "seed " << seed << ": " << count - 1 << " equal lines"
            << (have_passed ? "" : ", but the seed fails") << std::endl;
  if (lines[0] != lines[1])
    std::cout << "then the traces differ:\n"
              << lines[0] << '\n'
              << lines[1] << std::endl;
  return lines[0] == lines[1] && have_passed;
}

int run_command(std::string_view command,
                const std::array<std::uint64_t, 3>& numbers) {
  const auto [count, first, jobs] = numbers;
  if (command == "run")
    return run_seeds(count, first, jobs) ? 0 : 1;
  if (command == "compare") {
    bool are_equal = true;
    for (auto seed = first; seed < first + count; ++seed)
      are_equal &= compare_traces(seed);
    return are_equal ? 0 : 1;
  }
  // Keep the end of the trace if the run aborts.
  for (const int signal : {SIGABRT, SIGXCPU})
    std::signal(signal, [](int caught) {
      std::fflush(stdout);
      std::signal(caught, SIG_DFL);
      std::raise(caught);
    });
  if (command == "seed")
    run_seed(numbers[0], trace_level::none);
  if (command == "replay")
    run_seed(numbers[0], trace_level::events);
  if (command == "trace")
    run_seed(numbers[0], trace_level::actors);
  std::cerr << usage;
  return 2;
}

} // namespace

} // namespace caucus::simulator

int main(int argc, char** argv) {
  using namespace caucus;
  simulator::program = argv[0];
  std::array<std::uint64_t, 3> numbers{
    0, 1, std::max(1U, std::thread::hardware_concurrency())};
  for (int i = 2; i < std::min(argc, 5); ++i)
    numbers[i - 2] = parse_number<std::uint64_t>(argv[i]).value_or(0);
  const std::string_view command = argc > 1 ? argv[1] : "";
  const int numbers_max = command == "run" ? 3 : command == "compare" ? 2 : 1;
  const bool is_valid
    = argc <= 2 + numbers_max && std::ranges::count(numbers, 0U) == 0;
  return simulator::run_command(is_valid ? command : "", numbers);
}
