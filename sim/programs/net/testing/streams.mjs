// app-2 writes to app-1 over TCP, in the way that the argument names.
import net from "node:net";

const SENDERS = {
  small: (socket) => setInterval(() => socket.write("0123456789"), 1000),
  large: (socket) => socket.end(Buffer.from(Array.from({ length: 300_000 }, (_, i) => i % 251))),
  async unread(socket, say) {
    for (let sent = 1; sent <= 40; sent++) {
      await new Promise((resolve) => socket.write(Buffer.alloc(100_000), resolve));
      say("sent", sent);
    }
    socket.end();
  },
};

export default function main({ name, say }) {
  const way = process.argv[2];
  if (name === "app-2") {
    const socket = () => net.connect(7000, "app-1").on("error", ({ code }) => say("error", code));
    return void setTimeout(() => SENDERS[way](socket(), say), 5000);
  }
  const take = (socket) => {
    const chunks = [];
    socket.on("data", (chunk) => say("read", chunks[chunks.push(chunk) - 1].length));
    socket.on("end", () =>
      say(
        "whole",
        Buffer.concat(chunks).every((byte, i) => byte === i % 251),
      ),
    );
  };
  const delay = way === "unread" ? 15_000 : 0;
  net.createServer((socket) => setTimeout(take, delay, socket)).listen(7000);
}
