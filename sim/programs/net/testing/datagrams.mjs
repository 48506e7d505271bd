// Each copy sends a datagram every second, to the address that is the argument.
import { createSocket } from "node:dgram";

export default function main({ name, say }) {
  const to = process.argv[2];
  const socket = createSocket("udp4", (text, { address }) =>
    say("got", `${name} ${text} ${address}`),
  );
  socket.bind(5000, () => {
    socket.setBroadcast(true);
    if (name === "app-1") socket.addMembership("239.1.1.1");
    else
      createSocket("udp4")
        .on("error", ({ code }) => say("error", code))
        .bind(5000);
  });
  if (name === "app-2") setInterval(() => socket.send("hi", 5000, to), 1000);
}
