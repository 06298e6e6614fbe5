// Describes the form control with which the web client edits a setting.
#pragma once

#include "model/conversations/message.hpp"

#include <cstdint>
#include <string>
#include <vector>

namespace caucus::node {

/// An English string that the web client translates.
struct ui_text {
  ui_text() = default;
  explicit ui_text(const char* text) : english(text) {}

  std::string english;
};

/// Marks a string literal for translation. web/bundler/messages.js extracts the
/// calls from the source files in this directory.
inline ui_text tr(const char* english) {
  return ui_text{english};
}

enum class control_kind : std::uint8_t {
  text,
  toggle,
  choice,
  checklist,
  number,
  duration,
  size,
  list,
  groups,
  records,
  secret,
  file,
  last = file
};

constexpr std::string_view to_string(control_kind kind) {
  return name_in({"text", "switch", "choice", "checklist", "number", "duration",
                  "size", "list", "groups", "records", "secret", "file"},
                 kind);
}

struct setting_choice {
  std::string value;
  ui_text label;

  void describe(auto& d) const {
    d.object("SettingChoice", "A setting's value and its label.");
    d.required("value", value);
    d.required("label", label.english);
  }
};

struct setting_unit {
  std::string suffix;
  std::uint64_t factor = 1;

  void describe(auto& d) const {
    d.object("SettingUnit", "A unit in which a numeric setting can be given.");
    d.required("suffix", suffix);
    d.required("factor", factor, "The size of the unit in seconds or bytes.");
  }
};

enum class field_use : std::uint8_t {
  required,
  alternative,
  optional,
  advanced,
  last = advanced
};

constexpr std::string_view to_string(field_use use) {
  return name_in({"required", "alternative", "optional", "advanced"}, use);
}

struct setting_field {
  std::string name;
  ui_text label;
  field_use use = field_use::advanced;
  control_kind kind = control_kind::text;
  std::string default_text{};
  std::vector<setting_choice> choices{};

  void describe(auto& d) const {
    d.object("SettingField", "A `name=value` field of a structured setting.");
    d.required("name", name);
    d.required("label", label.english);
    d.required("use", use,
               "A record needs exactly one of its `alternative` fields. An "
               "`advanced` field is optional and rarely needed.");
    d.required("kind", kind,
               "The content of a `secret` or `file` is sent in `files`.");
    d.optional("default", default_text);
    d.optional("choices", choices,
               "The values of a `choice`. The empty value omits the field.");
  }
};

struct setting_control {
  control_kind kind = control_kind::text;
  std::vector<setting_choice> choices{};
  std::vector<setting_unit> units{};
  std::uint64_t min = 0;
  std::uint64_t max = 0;
  std::vector<setting_field> fields{};

  void describe(auto& d) const {
    d.object("SettingControl", "The form control that edits a setting.");
    d.required("kind", kind);
    d.required("choices", choices,
               "The allowed values. For a numeric setting, the values with a "
               "special meaning, such as `forever`.");
    d.required("units", units, "The units, largest first.");
    d.optional("min", min, "The minimum. Durations are in seconds.");
    d.optional("max", max, "The maximum, or the maximum number of items.");
    d.required("fields", fields);
  }
};

} // namespace caucus::node
