import { runDaemon } from "../../check/index.js";
import { lease } from "./lease.js";

const host = process.argv[2] ?? "a";
const peers = { a: "127.0.0.1:7101", b: "127.0.0.1:7102", c: "127.0.0.1:7103" };
const daemon = await runDaemon(lease, { host, peers, folder: `data/${host}` });
daemon.facts.subscribe((fact) => console.log(host, fact));
