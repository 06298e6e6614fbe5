// Tests the SDK's guard that prevents stale responses from overwriting newer state.

import assert from "node:assert/strict";
import { it } from "node:test";

import { StaleGuard } from "../../../clients/javascript/client/stale_guard.js";

/**
 * Starts a request through `guard`. The returned `finish()` delivers the response, and returns the
 * changes that the guard passed to its callback, or null if the guard did not call it.
 */
function start(guard, method = "run") {
  let respond, isCurrent;
  let applied = null;
  const done = guard[method](
    check => new Promise(resolve => ([respond, isCurrent] = [resolve, check])),
    (_, changes) => (applied = [...changes]),
  );
  const finish = async () => {
    respond("response");
    assert.equal(await done, "response");
    return applied;
  };
  return { finish, isCurrent };
}

it("each request receives the changes recorded while it was in flight, in order", async () => {
  const guard = new StaleGuard();
  guard.record("before");
  const first = start(guard);
  guard.record("a");
  const second = start(guard);
  guard.record("b");
  assert.deepEqual(await second.finish(), ["b"]);
  guard.record("c");
  assert.deepEqual(await first.finish(), ["a", "b", "c"]);
});

it("the response to a cancelled or replaced request is not applied", async () => {
  const guard = new StaleGuard();
  const cancelled = start(guard);
  guard.cancel();
  assert.equal(await cancelled.finish(), null);
  const [older, newer] = [start(guard), start(guard, "runLatest")];
  assert.deepEqual([older.isCurrent(), newer.isCurrent()], [false, true]);
  assert.deepEqual([await newer.finish(), await older.finish()], [[], null]);
});

it("a failed request rejects and is no longer tracked", async () => {
  let isCurrent;
  const request = async check => {
    isCurrent = check;
    throw new Error("offline");
  };
  await assert.rejects(new StaleGuard().run(request, assert.fail), /offline/);
  assert.equal(isCurrent(), false);
});

it("changes recorded during `apply` do not extend the Set that is being replayed", async () => {
  const guard = new StaleGuard();
  await guard.run(
    () => guard.record("a"),
    (_, changes) => {
      guard.record("b");
      assert.deepEqual([...changes], ["a"]);
    },
  );
});
