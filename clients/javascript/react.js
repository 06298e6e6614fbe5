// React bindings: a component for <caucus-chat>, and hooks backed by store.js. react.d.ts documents them.
"use client";

import { createContext, createElement, useContext, useEffect, useRef, useSyncExternalStore } from "react";

import { checkedClient } from "./client/checks.js";
import "./element.js";
import { CaucusStore } from "./store.js";

const ClientContext = createContext(null);
/** One store per client, because a store never removes its event listeners. */
const stores = new WeakMap();

/**
 * Works around React 18, which passes neither functions nor `className` to a custom element, and renders
 * `hidden={false}` as `hidden="false"`.
 */
export function CaucusChat({ getToken, onUnread, onError, className, hidden, ...attributes }) {
  const ref = useRef(null);
  useEffect(() => {
    const element = ref.current;
    const listener = ({ detail }) => onUnread?.(detail.count);
    element.getToken = getToken;
    element.addEventListener("unread", listener);
    return () => element.removeEventListener("unread", listener);
  }, [getToken, onUnread]);
  useEffect(() => {
    const element = ref.current;
    const listener = ({ detail }) => onError?.(detail);
    element.addEventListener("error", listener);
    return () => element.removeEventListener("error", listener);
  }, [onError]);
  return createElement("caucus-chat", { ...attributes, class: className, hidden: hidden || undefined, ref });
}

export function CaucusProvider({ client, children }) {
  return createElement(ClientContext.Provider, { value: client }, children);
}

export function useClient() {
  const client = useContext(ClientContext);
  if (!client) throw new TypeError("This hook needs a <CaucusProvider client={...}> above it");
  return checkedClient(client, "<CaucusProvider client={...}>");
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

// These three hooks pass their arguments on only so that the store warns about them, as in `useUnreadTotal(conv)`.
export function useConnection(...extra) {
  return useSnapshot(store => store.connection(...extra));
}

export function useInbox(...extra) {
  return useSnapshot(store => store.inbox(...extra));
}

export function useUnreadTotal(...extra) {
  const client = useClient();
  useEffect(() => void client.loadAllConversations().catch(() => {}), [client]);
  return useSnapshot(store => store.unreadTotal(...extra));
}

export function useConversation(conv) {
  const store = useStore();
  useEffect(() => store.watchConversation(conv), [store, conv]);
  return useSnapshot(() => store.conversation(conv));
}

export function useProfile(user) {
  const store = useStore();
  // Profiles are fetched in batches, and one empty id would make the server reject the whole batch.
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
