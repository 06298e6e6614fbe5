// Socket.IO with its Redis adapter: all clients are in one room.
//
// It has no persistence, no ordering across servers and no offline delivery. An
// acknowledgement means that the server has forwarded the message, not that a
// client has received it.
//
// Usage: node socketio.mjs PORT REDIS_PORT
import http from "node:http";
import { createAdapter } from "@socket.io/redis-adapter";
import { createClient } from "redis";
import { Server } from "socket.io";

const [port, redisPort] = process.argv.slice(2).map(Number);
const publisher = createClient({
  url: `redis://127.0.0.1:${redisPort}`,
  // Under load, Redis replies queue in this process for seconds, and must not time out.
  commandOptions: { timeout: 60_000 },
});
const subscriber = publisher.duplicate();
await Promise.all([publisher.connect(), subscriber.connect()]);

const listener = http.createServer();
const io = new Server(listener, {
  adapter: createAdapter(publisher, subscriber),
  transports: ["websocket"],
  serveClient: false,
});
io.on("connection", socket => {
  socket.join("room");
  socket.on("say", (message, done) => {
    io.to("room").emit("message", message);
    done();
  });
});
listener.listen(port, "127.0.0.1");
