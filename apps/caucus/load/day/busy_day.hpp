// The `day` scenario: schedules user actions at the rates in habits.hpp.
#pragma once

#include "apps/caucus/load/context.hpp"
#include "apps/caucus/load/day/company.hpp"
#include "apps/caucus/load/day/web_page.hpp"

#include <cstddef>
#include <deque>
#include <random>
#include <set>
#include <string>
#include <vector>

namespace caucus::cli {

/// An open-loop load: actions start at random times, whether or not the node
/// keeps up. The event loop must not run after this object is destroyed.
class busy_day {
public:
  /// Creates the users and their conversations. Throws like `create_companies`.
  busy_day(load_context& run, const std::string& prefix);
  busy_day(const busy_day&) = delete;
  busy_day& operator=(const busy_day&) = delete;

  /// Connects all users. Throws std::runtime_error if a connection fails, or
  /// after `setup_max`.
  void connect_all();
  void start();
  /// Stops scheduling actions, and reconnects all offline users.
  void stop();
  /// After `stop`: whether all responses and messages have arrived.
  [[nodiscard]] bool is_quiet() const;
  /// Records the missing deliveries and responses in the report.
  void count_losses();

  /// Scripted mode: runs lines such as "7 open CONV" from stdin until EOF,
  /// instead of random actions. Throws std::exception for an invalid line.
  void follow_input();

private:
  using time_point = loop::clock::time_point;

  void schedule(habits::habit habit, time_point previous,
                std::ranlux24 numbers);
  void perform(habits::action action, std::size_t user, time_point due);
  void perform_line(const std::string& line);
  void write(std::size_t user, time_point due);
  void open_unread(web_page& page);
  void open_by_share(web_page& page);
  void return_at(time_point when, std::size_t user);
  [[nodiscard]] time_point add_seconds(time_point start, double seconds) const;

  load_context& run_;
  std::vector<company> companies_;
  std::deque<web_page> pages_; // one per online user, across all companies
  std::set<std::size_t> typing_;
  std::set<std::size_t> away_;
  std::mt19937 random_{1};
  bool is_running_ = false;
};

} // namespace caucus::cli
