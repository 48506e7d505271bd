/** Viewstamped Replication, with its log and view on the disk. */
import { type Cluster, cluster } from "../../check/cluster/index.js";
import { defineDaemon } from "../../core/host/index.js";
import { type Copy, copyOf, Deeds, isMajority, type Letter } from "./kit.js";
import { type Call, type Done, type Entry, replyTo, withClients } from "./register.js";

export type ViewstampedMistake =
  | "takes the longest log"
  | "truncates its log before a state transfer"
  | "forgets its clients in a view change"
  | "starts a view twice";

interface Disk {
  view: number;
  /** The last view in which its status was normal. */
  normalView: number;
  log: Entry[];
}

type Message =
  | Call
  | Done
  | { kind: "prepare"; view: number; from: number; entries: Entry[]; commit: number }
  | { kind: "prepare-ok"; view: number; length: number }
  | { kind: "get-state"; view: number }
  | ({ kind: "do-view-change" } & Disk)
  | { kind: "start-view"; view: number; log: Entry[] };

interface State extends Copy<Message> {
  readonly disk: Disk;
  commit: number;
  /** Of a primary: how much of its log each backup has, and where the calls of this view begin. */
  lengths: Record<string, number>;
  viewStart: number;
  offers: Record<string, Disk>;
}

class Replica {
  readonly disk: Disk;

  constructor(
    private readonly state: State,
    private readonly deeds: Deeds<Message, Disk>,
    private readonly mistake: ViewstampedMistake | null,
  ) {
    this.disk = state.disk;
  }

  get primary(): string {
    return this.state.peers[this.disk.view % this.state.peers.length] ?? "";
  }

  get isNormal(): boolean {
    return this.disk.view === this.disk.normalView;
  }

  get leads(): boolean {
    return this.isNormal && this.primary === this.state.host;
  }

  toOthers(messageTo: (peer: string) => Message): Letter<Message>[] {
    const { peers, host } = this.state;
    return peers.filter((to) => to !== host).map((to) => ({ to, message: messageTo(to) }));
  }

  prepares(): Letter<Message>[] {
    const { view, log } = this.disk;
    return this.toOthers((to) => {
      const from = this.state.lengths[to] ?? log.length;
      return { kind: "prepare", view, from, entries: log.slice(from), commit: this.state.commit };
    });
  }

  changeView(view: number): void {
    const { state, disk } = this;
    disk.view = view;
    state.offers = {};
    const message: Message = { kind: "do-view-change", ...disk, log: [...disk.log] };
    this.deeds.storeThen(
      disk,
      state.peers.map((to) => ({ to, message })),
    );
    this.deeds.within(2_000, "timeout");
  }

  receive(from: string, message: Message): void {
    if (message.kind === "call") this.takeCall(message.entry);
    else if (message.kind === "done" || message.view < this.disk.view) return;
    else if (message.kind === "prepare") this.takePrepare(from, message);
    else if (message.kind === "do-view-change") this.takeOffer(from, message);
    else if (message.kind === "start-view") this.startView(message.view, message.log);
    else if (!this.leads || message.view !== this.disk.view) return;
    else if (message.kind === "prepare-ok") this.takeAck(from, message.length);
    else this.deeds.sendSynced([{ to: from, message: this.viewStart() }]);
  }

  viewStart(): Message {
    return { kind: "start-view", view: this.disk.view, log: [...this.disk.log] };
  }

  takeCall(entry: Entry): void {
    if (!this.leads) return;
    const { log } = this.disk;
    const isForgetful = this.mistake === "forgets its clients in a view change";
    const index = log.indexOf(entry, isForgetful ? this.state.viewStart : 0);
    if (index < 0) {
      log.push(entry);
      this.deeds.storeThen(this.disk, this.prepares());
    } else if (index < this.state.commit) this.deeds.send([replyTo(entry, log.slice(0, index))]);
  }

  takePrepare(
    to: string,
    { view, from, entries, commit }: Extract<Message, { kind: "prepare" }>,
  ): void {
    const { state, disk, deeds } = this;
    deeds.within(2_000, "timeout");
    if (view > disk.view && this.mistake === "truncates its log before a state transfer") {
      Object.assign(disk, { view, normalView: view, log: disk.log.slice(0, state.commit) });
      deeds.storeThen(disk, []);
    }
    if (view > disk.view || !this.isNormal) {
      deeds.send([{ to, message: { kind: "get-state", view } }]);
      return;
    }
    const added = from <= disk.log.length ? entries.slice(disk.log.length - from) : [];
    disk.log.push(...added);
    if (added.length > 0) deeds.storeThen(disk, []);
    state.commit = Math.max(state.commit, Math.min(commit, disk.log.length));
    deeds.sendSynced([{ to, message: { kind: "prepare-ok", view, length: disk.log.length } }]);
  }

  /** With three replicas, the primary and one backup are a majority. */
  takeAck(from: string, length: number): void {
    const { state, disk } = this;
    state.lengths[from] = length;
    for (const entry of disk.log.slice(state.commit, length)) {
      const isRecent = state.commit >= disk.log.length - 4;
      if (isRecent) this.deeds.send([replyTo(entry, disk.log.slice(0, state.commit))]);
      state.commit++;
    }
  }

  takeOffer(from: string, offer: Disk): void {
    const { state, disk } = this;
    if (offer.view > disk.view) this.changeView(offer.view);
    if (this.isNormal || this.primary !== state.host) return;
    state.offers[from] = offer;
    const offers = Object.values(state.offers);
    if (!isMajority(state, offers.length)) return;
    const viewOf = ({ normalView }: Disk): number =>
      this.mistake === "takes the longest log" ? 0 : normalView;
    const best = offers.reduce((a, b) =>
      (viewOf(b) - viewOf(a) || b.log.length - a.log.length) > 0 ? b : a,
    );
    Object.assign(disk, { normalView: disk.view, log: best.log });
    Object.assign(state, { offers: {}, lengths: {}, viewStart: best.log.length });
    this.deeds.storeThen(
      disk,
      this.toOthers(() => this.viewStart()),
    );
  }

  startView(view: number, log: Entry[]): void {
    const hasStarted = view === this.disk.view && this.isNormal;
    if (hasStarted && this.mistake !== "starts a view twice") return;
    Object.assign(this.disk, { view, normalView: view, log });
    this.deeds.storeThen(this.disk, []);
    this.deeds.within(2_000, "timeout");
  }
}

export function viewstamped(mistake: ViewstampedMistake | null): Cluster {
  const daemon = defineDaemon<State, Message, Disk>({
    program: "vr",
    create: (process) => ({
      ...copyOf<Message>(process),
      disk: process.stored ?? { view: 0, normalView: 0, log: [] },
      commit: 0,
      lengths: {},
      viewStart: 0,
      offers: {},
    }),
    step(state, stimulus, _now, { effects }) {
      const deeds = new Deeds<Message, Disk>(state, effects);
      const replica = new Replica(state, deeds, mistake);
      if (stimulus.kind === "stored") deeds.sendStored();
      else if (stimulus.kind === "message") replica.receive(stimulus.from, stimulus.message);
      else if (stimulus.kind === "timer" && stimulus.timer === "timeout") {
        if (!replica.leads) replica.changeView(state.disk.view + 1);
      } else {
        if (replica.leads) deeds.sendSynced(replica.prepares());
        if (stimulus.kind === "start") deeds.within(2_000, "timeout");
        deeds.after(300, "heartbeat");
      }
    },
  });
  const servers = cluster({ etcd: false }).daemon(daemon);
  return withClients(servers, ["vr-1", "vr-2", "vr-3"]).eventually(
    "clients are served",
    (now) => (now.said("return").at(-1)?.seconds ?? 0) > now.seconds - 10,
  );
}
