// Opens raw TCP connections to a node, and reads the kernel's statistics for the node's sockets.
import { once } from "node:events";
import { readdirSync, readFileSync, statSync } from "node:fs";
import { connect } from "node:net";

/// The text of an HTTP request with an optional JSON body.
export function requestText(line, token, json) {
  const body = JSON.stringify(json) ?? "";
  return (
    `${line} HTTP/1.1\r\nHost: h\r\nAuthorization: Bearer ${token}\r\n` +
    `Content-Length: ${body.length}\r\n\r\n${body}`
  );
}

/// Connects and writes `text`. Nothing reads from the returned socket.
export async function sendRaw(node, text, options = {}) {
  const socket = connect({ host: node.host, port: node.port, ...options }).pause();
  await once(socket, "connect");
  socket.on("error", () => {}).write(text);
  return socket;
}

/// Lists the node's client sockets. `bytes` is the amount of data in the kernel's send and receive queues.
export function socketsOf(node) {
  const hex = text => parseInt(text, 16);
  return readFileSync("/proc/net/tcp", "utf8")
    .split("\n")
    .map(line => line.trim().split(/[\s:]+/))
    .filter(fields => hex(fields[2]) === node.port)
    .map(fields => ({
      peerPort: hex(fields[4]),
      state: hex(fields[5]),
      bytes: hex(fields[6]) + hex(fields[7]),
      inode: Number(fields[13]),
    }));
}

export const kernelBytes = node => socketsOf(node).reduce((sum, { bytes }) => sum + bytes, 0);

export const hasOpenSocket = (node, inode) =>
  readdirSync(`/proc/${node.pid}/fd`).some(fd => {
    const file = statSync(`/proc/${node.pid}/fd/${fd}`, { throwIfNoEntry: false });
    return file?.isSocket() && file.ino === inode;
  });

/// The value of a gauge in /metrics. Give the name without `caucus_`.
export const readGauge = async (node, name) =>
  Number(new RegExp(`^caucus_${name} (\\d+)$`, "m").exec(await node.metrics())?.[1]);
