// Metro's entry point: runs the scenario with the React hooks, and with React Native's own URL and Blob.

import { CaucusProvider, useConversation } from "caucus-chat/react";
import { createElement, useEffect } from "react";
import Blob from "react-native/Libraries/Blob/Blob";
import { URL, URLSearchParams } from "react-native/Libraries/Blob/URL";
import { create } from "react-test-renderer";

import { runScenario } from "./scenario.js";

function Chat({ conv, onChange }) {
  const snapshot = useConversation(conv);
  useEffect(() => onChange(snapshot), [onChange, snapshot]);
  return null;
}

function watch(client, conv, onChange) {
  create(createElement(CaucusProvider, { client }, createElement(Chat, { conv, onChange })));
}

Object.assign(globalThis, { Blob, URL, URLSearchParams, main: options => runScenario(options, watch) });
