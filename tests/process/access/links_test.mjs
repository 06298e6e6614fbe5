// Tests the second table "When access ends" in SECURITY.md. Each cell gets its own account.
import assert from "node:assert/strict";
import { after, describe, test } from "node:test";
import { SmtpServer } from "../lib/smtp.mjs";
import { linkEvents, links, Owner } from "./links.mjs";
import { Scene } from "./scene.mjs";
import { linkRows } from "./table.mjs";

const smtp = await SmtpServer.start();
const cellsByStatus = { 200: "valid", 201: "valid", 403: "ends", 409: "ends" };

async function findCell(scene, column, { prepare, end }) {
  const owner = new Owner(scene);
  await owner.create({ isClaimed: column !== "Activation link" });
  await prepare?.(owner);
  const open = await links[column]?.(owner);
  await end(owner, open);
  if (!open) return owner.describeAddress();
  const status = await open();
  return cellsByStatus[status] ?? status;
}

describe("when links and addresses end", { concurrency: 4 }, () => {
  after(() => smtp.remove());
  for (const { event, bounds } of linkRows)
    test(event, async t => {
      const scene = await Scene.start(t, smtp);
      const found = {};
      for (const [column, cell] of Object.entries(bounds))
        found[column] = cell === "n/a" ? cell : await findCell(scene, column, linkEvents[event]);
      assert.deepEqual(found, bounds);
    });
});
