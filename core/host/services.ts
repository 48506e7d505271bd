import { parseDocker, parseRkt } from "../models/container/index.js";
import { baseName } from "../text/words/index.js";

/** What a service is to its cluster. No verdict holds without these, whereas a web server may well do nothing. */
export type ServiceRole = "etcd" | "kubernetes" | "updater" | "lock-server";

/** A program that a cluster depends on. */
export interface Service {
  /** Its usual name, whatever a wrapper or an image is called. */
  readonly name: string;
  readonly role: ServiceRole;
  /** Base names of its programs. */
  readonly program: RegExp;
  /** Names of its images, without registry, folder and tag. The default is `program`. */
  readonly image?: RegExp;
  /** Names of its units, without their type. The default is `program`. */
  readonly unit?: RegExp;
  /** One of these must be an argument, because the program has other uses. */
  readonly verbs?: readonly string[];
}

/** A service that the cluster depends on, but that does nothing in the run. */
export interface StandIn {
  /** Its unit, or the path of its quadlet or static pod. */
  readonly unit: string;
  readonly program: string;
  readonly instead: ServiceRole | "coreos.etcd2" | "first-boot" | "etcd-server";
}

const SERVICES: readonly Service[] = [
  {
    name: "etcd",
    role: "etcd",
    program: /^etcd(?:[23]|-wrapper)?$/,
    image: /^etcd[23]?(?:-amd64|-arm64)?$/,
  },
  { name: "kubelet", role: "kubernetes", program: /^kubelet(?:-wrapper)?$/ },
  { name: "kubelet", role: "kubernetes", program: /^hyperkube$/, verbs: ["kubelet"] },
  { name: "kubeadm", role: "kubernetes", program: /^kubeadm$/, verbs: ["init", "join"] },
  {
    name: "k3s",
    role: "kubernetes",
    program: /^k3s$/,
    unit: /^k3s(?:-server|-agent|-node)?$/,
    verbs: ["server", "agent"],
  },
  {
    name: "rke2",
    role: "kubernetes",
    program: /^rke2$/,
    unit: /^rke2(?:-server|-agent)?$/,
    verbs: ["server", "agent"],
  },
  {
    name: "k0s",
    role: "kubernetes",
    program: /^k0s$/,
    unit: /^k0s(?:controller|worker)?$/,
    verbs: ["controller", "worker"],
  },
  { name: "kured", role: "kubernetes", program: /^kured$/ },
  {
    name: "update-operator",
    role: "kubernetes",
    program: /^update-operator$/,
    image: /^(?:flatcar|container)-linux-update-operator$/,
  },
  { name: "update_engine", role: "updater", program: /^update_engine$/ },
  { name: "locksmithd", role: "updater", program: /^locksmithd$/, image: /^locksmithd?$/ },
  { name: "zincati", role: "updater", program: /^zincati$/ },
  {
    name: "rpm-ostree",
    role: "updater",
    program: /^rpm-ostree$/,
    unit: /^rpm-ostreed-automatic$/,
    verbs: ["upgrade", "update"],
  },
  {
    name: "bootc",
    role: "updater",
    program: /^bootc$/,
    unit: /^bootc-fetch-apply-updates$/,
    verbs: ["upgrade", "update"],
  },
  { name: "airlock", role: "lock-server", program: /^airlock$/ },
  { name: "fleetlock", role: "lock-server", program: /^fleetlock$/ },
];

/** With one of these, a program only prints something. */
const QUERIES: ReadonlySet<string> = new Set(["--version", "--help", "--check"]);

/** Programs that run the rest of their command line. */
const PREFIXES = /^(?:exec|env|sudo|nice|ionice|nohup|then|do|else)$/;

/** Returns the service of a unit of which only the name is known. */
export function serviceOfUnit(name: string): Service | undefined {
  const stem = name.replace(/@?\.\w+$/, "");
  return SERVICES.find((each) => (each.unit ?? each.program).test(stem));
}

/** Returns the service that a command line starts: directly, in a container, or by `sh -c`. */
export function serviceOfCommand([path = "", ...args]: readonly string[]): Service | undefined {
  const program = baseName(path);
  if (PREFIXES.test(program) || /^\w+=/.test(path)) {
    const at = args.findIndex((arg) => !/^[-\d]/.test(arg));
    return at < 0 ? undefined : serviceOfCommand(args.slice(at));
  }
  if (/^(?:ba)?sh$/.test(program) && /^-\w*c$/.test(args[0] ?? ""))
    return serviceOfScript(args[1] ?? "");
  if (program === "rkt") {
    const run = parseRkt(args);
    return run?.command === "run" ? serviceOfContainer(run.image, run.argv) : undefined;
  }
  if (/^(?:docker|podman|nerdctl)$/.test(program)) return serviceOfEngine(args);
  return SERVICES.find((each) => each.program.test(program) && isStartedBy(each, args));
}

function serviceOfEngine(args: readonly string[]): Service | undefined {
  const at = args.findIndex((arg) => arg === "run" || arg === "create");
  // A variable of a script may hold any number of flags.
  const known = args.slice(at).filter((arg) => !/^\$\{?\w+\}?$/.test(arg));
  const line = at < 0 ? null : parseDocker(known);
  if (line?.kind !== "command" || line.command.command !== "run") return undefined;
  return serviceOfContainer(line.command.image, line.command.argv);
}

/** Returns the service of a container. Its command decides if it has one, because etcd's image also runs etcdctl. */
export function serviceOfContainer(
  image: string,
  argv: readonly string[] = [],
): Service | undefined {
  const [first = "-"] = argv;
  const name = baseName(image).replace(/[:@].*/, "");
  const ofImage = SERVICES.find(
    (each) => (each.image ?? each.program).test(name) && isStartedBy(each, argv),
  );
  if (first.startsWith("-")) return ofImage;
  const isOtherProgram = /ctl$|^(?:etcdutl|(?:ba)?sh|cp|cat|true|sleep)$/.test(baseName(first));
  return serviceOfCommand(argv) ?? (isOtherProgram ? undefined : ofImage);
}

/** Returns the first service that a shell script starts. It reads only words, so that no script is too hard for it. */
export function serviceOfScript(text: string): Service | undefined {
  const code = text.replace(/^[ \t]*#.*/gm, "").replaceAll("\\\n", " ");
  // A substitution is a part of its word, and the text of a here-document is no code.
  const plain = code
    .replace(/<<-?\s*["']?(\w+)["']?.*\n[\s\S]*?^\s*\1$/gm, "")
    .replace(/\$\([^()]*\)/g, "_");
  const commands = plain.match(/(?:"[^"]*"|'[^']*'|[^\n;&|])+/g) ?? [];
  for (const command of commands) {
    const words = command.match(/(?:"[^"]*"|'[^']*'|\S)+/g) ?? [];
    const service = serviceOfCommand(words.map((word) => word.replace(/["']/g, "")));
    if (service !== undefined) return service;
  }
  return undefined;
}

function isStartedBy({ verbs }: Service, args: readonly string[]): boolean {
  if (args.some((arg) => QUERIES.has(arg))) return false;
  return verbs === undefined || args.some((arg) => verbs.includes(arg));
}
