import { connect } from "node:net";
import { afterEach, expect, test } from "vitest";
import type { HttpAccess } from "./access.js";
import { httpPort, type LoopbackPort } from "./loopback.js";

const open: LoopbackPort[] = [];
afterEach(async () => {
  for (const port of open.splice(0)) await port.close();
});

/** Status and CORS header of the response to a request with these headers. */
async function ask(
  method: string,
  headers: Readonly<Record<string, string>>,
  access: HttpAccess = {},
) {
  const port = httpPort({ port: 0, orAny: true }, (_, response) => void response.end("ok"), {
    access,
  });
  open.push(port);
  await port.open();
  const [host = "", number] = port.address?.split(":") ?? [];
  const lines = Object.entries({ Host: port.address ?? "", Connection: "close", ...headers });
  const text = lines.map(([name, value]) => `${name}: ${value}\r\n`).join("");
  const response = await new Promise<string>((resolve, reject) => {
    let received = "";
    const socket = connect(Number(number), host, () =>
      socket.write(`${method} / HTTP/1.1\r\n${text}\r\n`),
    );
    socket.on("data", (chunk) => {
      received += chunk.toString();
    });
    socket.on("end", () => resolve(received));
    socket.on("error", reject);
  });
  const allowed = /access-control-allow-origin: (\S+)/i.exec(response)?.[1];
  return `${response.split(" ")[1] ?? ""}${allowed === undefined ? "" : ` ${allowed}`}`;
}

const page = { Origin: "https://page.example" };

test("a program that is no browser may do anything", async () => {
  expect(await ask("POST", {})).toBe("200");
  expect(await ask("PUT", { Host: "localhost:2379" })).toBe("200");
  expect(await ask("PUT", { Host: "etcd1:2379" })).toBe("200");
  expect(await ask("PUT", { Host: "[::1]:2379" })).toBe("200");
});

test("a web page of another origin can neither write nor read", async () => {
  expect(await ask("POST", page)).toBe("403");
  expect(await ask("GET", page)).toBe("403");
  expect(await ask("POST", { Origin: "null" })).toBe("403");
  expect(await ask("POST", { "Sec-Fetch-Site": "cross-site" })).toBe("403");
  expect(await ask("POST", { Origin: "http://127.0.0.1:1" })).toBe("403");
});

test("a domain that leads to this machine is refused, as DNS rebinding uses one", async () => {
  const rebound = { Host: "page.example:2379", Origin: "http://page.example:2379" };
  expect(await ask("POST", rebound)).toBe("421");
  expect(await ask("GET", { Host: "127.0.0.1.page.example" })).toBe("421");
  expect(await ask("GET", { Host: "etcd.example" }, { hosts: ["etcd.example"] })).toBe("200");
});

test("an origin that was allowed may read and write", async () => {
  const access = { origins: ["https://page.example"] };
  expect(await ask("POST", page, access)).toBe("200 https://page.example");
  expect(await ask("POST", { Origin: "https://other.example" }, access)).toBe("403");
  expect(await ask("POST", page, { origins: ["*"] })).toBe("200 *");
});
