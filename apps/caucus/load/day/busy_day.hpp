// The scenario `day`: decides who acts when, by the rates in habits.hpp.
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

/// Actions are due at random times, whether or not the node keeps up. The loop
/// must not run after this object is destroyed.
class busy_day {
public:
  /// Creates the people and their conversations. Throws as create_companies.
  busy_day(load_context& run, const std::string& prefix);
  busy_day(const busy_day&) = delete;
  busy_day& operator=(const busy_day&) = delete;

  /// Everybody opens the page. Throws std::runtime_error if a session fails, or
  /// this takes longer than `setup_max`.
  void connect_all();
  void start();
  /// Starts no more actions. Everybody who is away comes back.
  void stop();
  /// After `stop`: whether everybody has all answers and all messages.
  [[nodiscard]] bool is_quiet() const;
  /// Writes into the report what is still missing.
  void count_losses();

  /// Instead of all the above: runs lines such as "7 open CONV" from standard
  /// input, until it ends. Throws std::exception if a line is wrong.
  void follow_input();

private:
  using time_point = loop::clock::time_point;

  void schedule(habits::habit habit, time_point previous);
  void perform(habits::action action, std::size_t person, time_point due);
  void perform_line(const std::string& line);
  void write(std::size_t person, time_point due);
  void open_unread(web_page& page);
  void open_by_share(web_page& page);
  void return_at(time_point when, std::size_t person);
  [[nodiscard]] time_point add_seconds(time_point start, double seconds) const;

  load_context& run_;
  std::vector<company> companies_;
  std::deque<web_page> pages_; // by person, over all companies
  std::set<std::size_t> typing_;
  std::set<std::size_t> away_;
  std::mt19937 random_{std::random_device{}()};
  bool is_running_ = false;
};

} // namespace caucus::cli
