import {
  chance,
  createGenerator,
  DAY,
  type Generator,
  HOUR,
  MINUTE,
  type Micros,
  nextBelow,
  pick,
  SECOND,
} from "../../../core/kernel/index.js";
import {
  type Backend,
  type ConfdEffect,
  type ConfdStimulus,
  confd,
} from "../../../core/models/balancer/index.js";
import {
  DOCKER_OPTIONS_FILE,
  type FlannelConfig,
  type FlannelEffect,
  type FlannelStimulus,
  flanneld,
  SUBNET_FILE,
} from "../../../core/models/flannel/index.js";
import { Difference, differenceIn } from "../difference.js";
import { LossyStore } from "./store.js";

const HALF = 500_000;
const PREFIX = "/coreos.com/network";
const SERVICES = "/services/web";

/**
 * Lets some hosts lease subnets from flannel's network for more than a day, in which etcd loses requests, daemons restart and
 * leases are revoked. Returns the first difference from flannel's rules; null if there is none.
 */
export function tryFlannel(seed: number): string | null {
  return differenceIn(() => new FlannelCase(createGenerator(seed, "flannel")).run());
}

interface Host {
  readonly config: FlannelConfig;
  state: ReturnType<typeof flanneld.create>;
  /** Counts the starts. What an earlier process waits for is lost. */
  life: number;
  isReady: boolean;
  readonly files: Map<string, string>;
  readonly timers: Map<string, number>;
}

class FlannelCase {
  readonly #g: Generator;
  readonly #store: LossyStore;
  readonly #hosts: readonly Host[];
  #timers = 0;

  constructor(g: Generator) {
    this.#g = g;
    this.#store = new LossyStore(g);
    this.#hosts = Array.from({ length: 2 + nextBelow(g, 3) }, (_, index) => {
      const config = {
        publicIp: `10.0.0.${11 + index}`,
        prefix: PREFIX,
        renewMargin: HOUR,
        watchesLease: true,
        previous: "",
        seed: nextBelow(g, 1_000_000),
      };
      const state = flanneld.create(config);
      return { config, state, life: 0, isReady: false, files: new Map(), timers: new Map() };
    });
  }

  run(): void {
    const store = this.#store;
    const g = this.#g;
    // Four subnets, so that hosts compete for them.
    const value = '{"Network":"10.1.0.0/16","SubnetMin":"10.1.8.0","SubnetMax":"10.1.11.0"}';
    store.later(nextBelow(g, 10) * SECOND, () =>
      store.request({ op: "put", key: `${PREFIX}/config`, value }),
    );
    const spread = pick(g, [1, 5]);
    for (const host of this.#hosts) {
      store.later(nextBelow(g, spread) * SECOND, () => this.#start(host));
    }
    // The first leases are renewed an hour before they end.
    store.later(23 * HOUR, () => this.#loseRequests(10 * MINUTE));
    store.reliableFrom = MINUTE;
    for (let at = 10 * SECOND; at < DAY; at += (1 + nextBelow(g, 12)) * HOUR) {
      store.later(at, () => this.#act());
    }
    for (let at = HOUR; at <= DAY + 4 * HOUR; at += HOUR) {
      store.run(at);
      if (at > store.reliableFrom + HOUR / 2) this.#compare();
    }
  }

  #act(): void {
    const g = this.#g;
    const host = pick(g, this.#hosts);
    switch (nextBelow(g, 3)) {
      case 0:
        this.#start(host);
        return;
      case 1:
        // Shorter than the time that is left when a lease is renewed.
        this.#loseRequests(nextBelow(g, 20) * MINUTE);
        return;
      default: {
        // flannel misses what happens while its watch is interrupted.
        if (this.#store.now < this.#store.reliableFrom + 5 * MINUTE) return;
        const subnet = /FLANNEL_SUBNET=([\d.]+)1\//.exec(host.files.get(SUBNET_FILE) ?? "")?.[1];
        const key = `${PREFIX}/subnets/${subnet}0-24`;
        if (subnet !== undefined) this.#store.request({ op: "delete", key });
      }
    }
  }

  #loseRequests(duration: Micros): void {
    this.#store.reliableFrom = Math.max(this.#store.reliableFrom, this.#store.now + duration);
  }

  #start(host: Host): void {
    host.life += 1;
    host.isReady = false;
    host.timers.clear();
    host.state = flanneld.create(host.config);
    this.#tell(host, { kind: "start" });
  }

  #tell(host: Host, stimulus: FlannelStimulus): void {
    const effects: FlannelEffect[] = [];
    flanneld.step(host.state, stimulus, this.#store.now, { facts: [], effects });
    for (const effect of effects) this.#perform(host, effect);
  }

  #perform(host: Host, effect: FlannelEffect): void {
    const { life } = host;
    switch (effect.kind) {
      case "etcd-call":
        this.#store.call(effect, (reply) => {
          if (host.life === life) this.#tell(host, { kind: "etcd-reply", id: effect.id, reply });
        });
        return;
      case "arm-timer": {
        const { timer } = effect;
        const nth = ++this.#timers;
        host.timers.set(timer, nth);
        this.#store.later(effect.delay, () => {
          if (host.life === life && host.timers.get(timer) === nth) {
            this.#tell(host, { kind: "timer", timer });
          }
        });
        return;
      }
      case "cancel-timer":
        host.timers.delete(effect.timer);
        return;
      case "write-file":
        host.files.set(effect.path, effect.text);
        return;
      case "ready":
        host.isReady = true;
        return;
      case "exit":
        host.life += 1;
        this.#store.later(10 * SECOND, () => {
          if (host.life === life + 1) this.#start(host);
        });
    }
  }

  /** Each host has a subnet of its own, and docker uses it. */
  #compare(): void {
    const reply = this.#store.request({ op: "get", key: `${PREFIX}/subnets`, recursive: true });
    const leases = new Map<string, string>();
    for (const { key, value = "", ttl = 0 } of (reply.ok ? reply.node.nodes : undefined) ?? []) {
      if (ttl * SECOND < HOUR / 2) throw new Difference("flannel: a lease is not renewed in time");
      leases.set(key.slice(`${PREFIX}/subnets/`.length), value);
    }
    for (const { config, isReady, files } of this.#hosts) {
      const own = [...leases].filter(([, value]) => value.includes(`"${config.publicIp}"`));
      const [subnet] = own[0] ?? [];
      if (!isReady || subnet === undefined || own.length > 1) {
        throw new Difference(`flannel: a host has ${own.length} subnets`);
      }
      const third = Number(subnet.split(".")[2]);
      if (!/^10\.1\.\d+\.0-24$/.test(subnet) || third < 8 || third > 11) {
        throw new Difference(`flannel: ${subnet} is not a subnet of the network`);
      }
      const bridge = subnet.replace(".0-24", ".1/24");
      const isUsed = files.get(SUBNET_FILE)?.includes(`FLANNEL_SUBNET=${bridge}\n`) === true;
      if (isUsed && files.get(DOCKER_OPTIONS_FILE)?.includes(`--bip=${bridge}`) === true) continue;
      throw new Difference(`flannel: docker doesn't use the subnet ${subnet}`);
    }
  }
}

/**
 * Announces servers to a balancer and removes them again, while etcd loses requests. Returns the first difference between
 * the announcements and the balancer's backends; null if there is none.
 */
export function tryBalancer(seed: number): string | null {
  return differenceIn(() => {
    const g = createGenerator(seed, "balancer");
    const store = new LossyStore(g);
    const watch = chance(g, HALF);
    const interval = (5 + nextBelow(g, 60)) * SECOND;
    const state = confd.create({ prefix: SERVICES, watch, interval });
    let backends: readonly Backend[] = [];
    const tell = (stimulus: ConfdStimulus): void => {
      const effects: ConfdEffect[] = [];
      confd.step(state, stimulus, store.now, { facts: [], effects });
      for (const effect of effects) {
        if (effect.kind === "configure") backends = effect.backends;
        else if (effect.kind === "etcd-call") {
          store.call(effect, (reply) => tell({ kind: "etcd-reply", id: effect.id, reply }));
        } else if (effect.kind === "arm-timer") {
          store.later(effect.delay, () => tell({ kind: "timer", timer: effect.timer }));
        }
      }
    };
    tell({ kind: "start" });
    const announced = new Map<string, string>();
    for (let turn = 0; turn < 15; turn++) {
      store.reliableFrom = store.now + (chance(g, HALF) ? 20 * SECOND : 0);
      for (let i = 0; i <= nextBelow(g, 3); i++) announce(g, store, announced);
      const patience: Micros = watch ? 2 * SECOND : interval;
      const isSafe = store.reliableFrom === store.now;
      store.run(isSafe ? store.now + patience + SECOND : store.reliableFrom + 2 * MINUTE);
      const found = backends.map(({ host, port }) => `${host}:${port}`).join(", ");
      const expected = [...announced].sort().map(([, server]) => server);
      if (found === expected.join(", ")) continue;
      throw new Difference(`a balancer uses ${found} instead of ${expected.join(", ")}`);
    }
  });
}

function announce(g: Generator, store: LossyStore, announced: Map<string, string>): void {
  const name = `web-${nextBelow(g, 6)}`;
  const key = `${SERVICES}/${name}`;
  // The directory must exist for confd to read it.
  if (announced.size > 1 && chance(g, HALF)) {
    store.request({ op: "delete", key });
    announced.delete(name);
    return;
  }
  const [host, port] = [`10.0.0.${nextBelow(g, 9)}`, 8000 + nextBelow(g, 9)];
  const value = chance(g, HALF) ? `${host}:${port}` : JSON.stringify({ host, port });
  store.request({ op: "put", key, value });
  announced.set(name, `${host}:${port}`);
}
