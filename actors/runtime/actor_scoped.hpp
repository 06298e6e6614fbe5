// Marker base class for objects that an actor's coroutines may safely hold
// references to.
#pragma once

namespace caucus {

/// Base class for an actor's state, and for objects that live at least as long.
/// Only such classes may have coroutine methods, or be passed to a coroutine by
/// reference.
struct actor_scoped {};

} // namespace caucus
