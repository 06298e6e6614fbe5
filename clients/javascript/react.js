// React hooks over the snapshots of store.js. react.d.ts describes each.
"use client";

import { createContext, createElement, useContext, useEffect, useSyncExternalStore }
  from "react";

import { CaucusStore } from "./store.js";

const ClientContext = createContext(null);
/** A store listens for as long as its client lives, so each client gets only one. */
const stores = new WeakMap();

export function CaucusProvider({ client, children }) {
  return createElement(ClientContext.Provider, { value: client }, children);
}

export function useClient() {
  const client = useContext(ClientContext);
  if (!client)
    throw new TypeError("This hook needs a <CaucusProvider client={...}> above it");
  return client;
}

function useStore() {
  const client = useClient();
  if (!stores.has(client))
    stores.set(client, new CaucusStore(client));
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
  useEffect(() => user ? store.watchProfile(user) : undefined, [store, user]);
  return useSnapshot(() => user ? store.profile(user) : null);
}
