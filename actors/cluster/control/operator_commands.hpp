// Admin commands that change nodes, API keys, settings and the cluster version.
#pragma once

#include "actors/cluster/control/controller_core.hpp"
#include "actors/cluster/control/signing_key_manager.hpp"

namespace caucus {

/// Runs admin commands on the leading controller.
class operator_commands : actor_scoped {
public:
  operator_commands(controller_core& core, signing_key_manager& token_keys)
    : core_(core), token_keys_(token_keys) {}

  /// Runs the command, and returns the resulting cluster state.
  task<admin_answer> run(admin_call call);

  [[nodiscard]] bool raises_version() const { return raises_version_; }

private:
  task<admin_answer> change_node(admin_call call);
  task<admin_answer> change_key(admin_call call);
  task<admin_answer> rotate_token_key(bool ends_older);
  task<errc> make_key_user(service_key key);
  task<std::optional<node_id>> find_silent_node();
  task<admin_answer> finish_upgrade();
  task<admin_answer> commit(command change);
  task<admin_answer> answer(errc outcome) const;

  controller_core& core_;
  signing_key_manager& token_keys_;
  bool changes_node_ = false;
  bool raises_version_ = false;
};

} // namespace caucus
