// Makes the disks of single nodes slow while the nodes run.
import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { tempDir } from "../node.mjs";
import { preload } from "./preload.mjs";

export class SlowDisks {
  #dir = tempDir();

  #knob(name) { return join(this.#dir, name); }

  /// The command that runs a node whose disk has this name.
  wrap(name) {
    return ["env", `LD_PRELOAD=${preload("slow_sync")}`,
      `SLOW_SYNC=${this.#knob(name)}`];
  }

  /// From now on, each sync on this disk takes `ms` longer.
  slow(name, ms) { writeFileSync(this.#knob(name), `${ms}`); }
  mend(name) { rmSync(this.#knob(name), { force: true }); }
  remove() { rmSync(this.#dir, { recursive: true, force: true }); }
}
