// ./dev check react-native: bundles app.js with Metro, compiles the bundle with hermesc, and runs it with phone.mjs.

import { execFileSync } from "node:child_process";
import { cpSync, rmSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { test } from "node:test";

import { checkApp } from "./phone.mjs";

const require = createRequire(import.meta.url);
const { getDefaultConfig, mergeConfig } = require("@react-native/metro-config");
const Metro = require("metro");

const HOME = import.meta.dirname;
const HERMESC = join(HOME, "node_modules/hermes-compiler/hermesc/linux64-bin/hermesc");

test("a React Native app bundles, compiles and chats without polyfills", { timeout: 600_000 }, async t => {
  const installed = join(HOME, "node_modules/caucus-chat");
  rmSync(installed, { recursive: true, force: true });
  cpSync(join(HOME, "../../clients/javascript"), installed, { recursive: true });
  const config = mergeConfig(getDefaultConfig(HOME), {
    watchFolders: [HOME],
    maxWorkers: 1,
    reporter: { update() {} },
    resolver: { useWatchman: false },
  });
  const { code } = await Metro.runBuild(config, { entry: join(HOME, "app.js"), platform: "ios", minify: false });
  execFileSync(HERMESC, ["-w", "-emit-binary", "-out", join(installed, "app.hbc"), "-"], { input: code });
  await checkApp(t, code, WebSocket);
});
