import type { Part } from "../runtime/index.js";
import type { EtcdServersClass } from "./etcd-servers.js";
import { installFetch } from "./fetch.js";
import { replaceChannel } from "./grpc-channel.js";
import { replaceServer } from "./grpc-listener.js";
import { installMachine } from "./machine.js";
import { ProgramNetwork } from "./network.js";
import { installDgram } from "./node-dgram.js";
import { installDns } from "./node-dns.js";
import { installHttp } from "./node-http.js";
import { installNet } from "./node-net.js";
import { freeParsers } from "./parsers.js";

/** The network of programs. */
export const networkWith = (Members: EtcdServersClass): Part => ({
  install() {
    installMachine();
    installNet();
    installDns();
    installDgram();
    installHttp();
    installFetch();
  },
  loaded(file, exports) {
    replaceChannel(file, exports);
    replaceServer(file, exports);
  },
  begin(run) {
    freeParsers();
    return new ProgramNetwork(run, Members);
  },
});
