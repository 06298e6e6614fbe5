// Checks a screen's accessibility with axe-core, and takes screenshots for manual review.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";

import { DESK, PHONE } from "./user.mjs";

const { CAUCUS_SCREENSHOTS_DIR } = process.env;
const AXE = readFileSync(createRequire(import.meta.url).resolve("axe-core/axe.min.js"), "utf8");
/** The first two variants cover both viewport sizes and both colour schemes, which is enough for
 * axe-core. */
const VARIANTS = [
  [DESK, "light"],
  [PHONE, "dark"],
  [PHONE, "light"],
  [DESK, "dark"],
];

/** Runs in the browser. Returns a line for each accessibility violation. */
async function runAxe() {
  const { violations } = await axe.run({ resultTypes: ["violations"], preload: false, iframes: false });
  return violations.flatMap(({ id, nodes }) =>
    nodes.map(node => `${id} at ${node.target}: ${node.failureSummary.replace(/\s+/g, " ")}`),
  );
}

async function showVariant(page, [viewport, colorScheme]) {
  await page.setViewportSize(viewport);
  await page.emulateMedia({ colorScheme });
  await page.evaluate(() => new Promise(resolve => requestAnimationFrame(() => requestAnimationFrame(resolve))));
}

async function savePicture(page, name) {
  let images = "";
  for (const variant of VARIANTS) {
    await showVariant(page, variant);
    const png = await page.screenshot({ animations: "disabled" });
    images += `<img src="data:image/png;base64,${png.toString("base64")}">`;
  }
  const sheet = await page
    .context()
    .browser()
    .newPage({
      viewport: {
        width: DESK.width + PHONE.width + 8,
        height: 2 * PHONE.height + 8,
      },
    });
  await sheet.setContent(`<body style="margin: 0; background: gray; gap: 8px;
    display: flex; flex-wrap: wrap; align-items: start">${images}`);
  await sheet.screenshot({ path: join(CAUCUS_SCREENSHOTS_DIR, `${name}.png`) });
  await sheet.close();
}

/** Fails if axe-core finds anything on the screen or in its frames. With
 * CAUCUS_SCREENSHOTS_DIR, first saves NAME.png there: light and dark, desktop and phone. */
export async function checkScreen(page, name) {
  const before = [
    page.viewportSize(),
    await page.evaluate(() => (matchMedia("(prefers-color-scheme: dark)").matches ? "dark" : "light")),
  ];
  if (CAUCUS_SCREENSHOTS_DIR) await savePicture(page, name);
  const frames = [];
  for (const frame of page.frames()) if (await frame.evaluate(() => innerWidth > 0)) frames.push(frame);
  for (const frame of frames) if (!(await frame.evaluate(() => "axe" in window))) await frame.evaluate(`${AXE};0`); // the CSP forbids an inline script
  const findings = [];
  for (const variant of VARIANTS.slice(0, 2)) {
    await showVariant(page, variant);
    for (const frame of frames) findings.push(...(await frame.evaluate(runAxe)));
  }
  await showVariant(page, before);
  assert.equal(findings.length, 0, [`axe-core on "${name}":`, ...new Set(findings)].join("\n"));
}
