// SIGSTOP is asynchronous, so a node's threads may run for a moment after the signal was sent.
import { readFileSync, readdirSync } from "node:fs";
import { until } from "../wait.mjs";

function isRunning(pid, thread) {
  try {
    return !/^State:\tT/m.test(readFileSync(`/proc/${pid}/task/${thread}/status`, "utf8"));
  } catch {
    return false; // it has exited
  }
}

export const allThreadsStopped = ({ pid }) =>
  until("all threads to stop", () => !readdirSync(`/proc/${pid}/task`).some(thread => isRunning(pid, thread)));
