// <caucus-chat> as a component, and hooks over the snapshots of store.js.
// react.d.ts describes each.
"use client";

import { createContext, createElement, useContext, useEffect, useRef, useSyncExternalStore } from "react";

import "./element.js";
import { CaucusStore } from "./store.js";

const ClientContext = createContext(null);
/** A store listens for as long as its client lives, so each client gets only one. */
const stores = new WeakMap();

/** React 18 gives a custom element neither functions nor `className`, and writes `hidden="false"`. */
export function CaucusChat({ getToken, onUnread, className, hidden, ...attributes }) {
  const ref = useRef(null);
  useEffect(() => {
    const element = ref.current;
    const listener = ({ detail }) => onUnread?.(detail.count);
    element.getToken = getToken;
    element.addEventListener("unread", listener);
    return () => element.removeEventListener("unread", listener);
  }, [getToken, onUnread]);
  return createElement("caucus-chat", { ...attributes, class: className, hidden: hidden || undefined, ref });
}

export function CaucusProvider({ client, children }) {
  return createElement(ClientContext.Provider, { value: client }, children);
}

export function useClient() {
  const client = useContext(ClientContext);
  if (!client) throw new TypeError("This hook needs a <CaucusProvider client={...}> above it");
  return client;
}

function useStore() {
  const client = useClient();
  if (!stores.has(client)) stores.set(client, new CaucusStore(client));
  return stores.get(client);
}

function useSnapshot(select) {
  const store = useStore();
  const read = () => select(store);
  return useSyncExternalStore(store.subscribe, read, read);
}

export function useConnection() {
  return useSnapshot(store => store.connection());
}

export function useInbox() {
  return useSnapshot(store => store.inbox());
}

export function useUnreadTotal() {
  const client = useClient();
  useEffect(() => void client.loadAllConversations().catch(() => {}), [client]);
  return useSnapshot(store => store.unreadTotal());
}

export function useConversation(conv) {
  const store = useStore();
  useEffect(() => store.watchConversation(conv), [store, conv]);
  return useSnapshot(() => store.conversation(conv));
}

export function useProfile(user) {
  const store = useStore();
  // One missing id would make the node refuse the request for all names.
  useEffect(() => (user ? store.watchProfile(user) : undefined), [store, user]);
  return useSnapshot(() => (user ? store.profile(user) : null));
}

export function useTyping(conv) {
  const store = useStore();
  useEffect(() => store.watchTyping(conv), [store, conv]);
  return useSnapshot(() => store.typing(conv));
}

export function usePresence(user) {
  const store = useStore();
  useEffect(() => (user ? store.watchPresence(user) : undefined), [store, user]);
  return useSnapshot(() => store.presence(user));
}

export function useReceipts(conv) {
  const store = useStore();
  useEffect(() => store.watchReceipts(conv), [store, conv]);
  return useSnapshot(() => store.receipts(conv));
}
