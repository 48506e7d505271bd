/** Pods of BusyBox that note each start, probe, hook and signal in a file of their node. Each one shows a rule of the kubelet. */

export const IMAGE = "localhost/box:1";
/** On the node. Its file `log` has the lines `TIME POD CONTAINER EVENT`. */
export const EVENTS_FOLDER = "/var/lib/events";
/** The DaemonSet that prints the file. It alone lives through a reboot. */
export const AGENT = "agent";

/** `$0` is the name of the container. `count` sets `n`, and lasts across restarts. */
const NOTES = `
own=/events/$HOSTNAME.$0
note() { echo "$EPOCHREALTIME $HOSTNAME $0 $*" >>/events/log; }
count() { n=0; [ ! -e $own.$1 ] || read n <$own.$1; n=$((n + 1)); echo $n >$own.$1; }
`;

/** A process cannot note its SIGKILL, so its last `alive` stands for that. */
const PROCESS = `
stop() {
  note SIGTERM
  while [ $stops = never ]; do note alive; sleep 0.25; done
  sleep $stops
  note exit 0
  exit 0
}
stops=$1
trap stop TERM
note start
count starts
if [ $n -lt $# ]; then shift $n; else set -- 100000:0; fi
sleep \${1%:*} & wait
note exit \${1#*:}
exit \${1#*:}
`;

/** Once its results are used up it passes in silence, so that the length of a run makes no difference. */
const PROBE = `
count $1
result=\${2:$((n - 1)):1}
case $result in
  +) note $1 passes ;;
  -) note $1 fails; exit 1 ;;
  z) note $1 hangs; exec sleep 3 ;;
esac
`;

/** Notes once that it is still run more than a second after the container's SIGTERM. */
const LATE_PROBE = `
[ -e $own.late ] || exit 0
count $1
[ $n != 1 ] || note $1 goes on
`;

const HOOK = `
note $1 begins
count $1
[ $n -le $3 ] && code=1 || code=0
sleep $2
note $1 ends $code
exit $code
`;

interface Behaviour {
  /** Seconds from SIGTERM to its exit. */
  readonly stops?: number | "never";
  /** For its first starts, `SECONDS:CODE`. Later ones run until they get a signal. */
  readonly exits?: readonly string[];
  readonly script?: string;
  readonly startup?: Probe;
  readonly liveness?: Probe;
  readonly readiness?: Probe;
  readonly postStart?: Hook;
  readonly preStop?: Hook;
  readonly isSidecar?: true;
}

interface Probe {
  /** One character for each probe: `+` passes, `-` fails, `z` hangs. Without them it is a late probe. */
  readonly results?: string;
  readonly periodSeconds: number;
  readonly initialDelaySeconds?: number;
  readonly successThreshold?: number;
  readonly failureThreshold?: number;
  readonly terminationGracePeriodSeconds?: number;
}

interface Hook {
  readonly seconds: number;
  /** How many of its first runs fail. */
  readonly failures?: number;
}

function container(name: string, behaviour: Behaviour = {}): object {
  const { stops = 0, exits = [], script = PROCESS } = behaviour;
  // Kubernetes replaces `$(NAME)` in a command, but leaves unknown names alone.
  const shell = (text: string, ...words: (string | number)[]) => ({
    command: ["sh", "-c", NOTES + text, name, ...words.map(String)],
  });
  const probe = (kind: "startup" | "liveness" | "readiness"): object | undefined => {
    if (behaviour[kind] === undefined) return undefined;
    const { results, ...fields } = behaviour[kind];
    return { exec: results ? shell(PROBE, kind, results) : shell(LATE_PROBE, kind), ...fields };
  };
  const hook = (kind: "postStart" | "preStop"): object | undefined => {
    const given = behaviour[kind];
    return given && { exec: shell(HOOK, kind, given.seconds, given.failures ?? 0) };
  };
  const [postStart, preStop] = [hook("postStart"), hook("preStop")];
  return {
    name,
    image: IMAGE,
    ...shell(script, stops, ...exits),
    volumeMounts: [{ name: "events", mountPath: "/events" }],
    restartPolicy: behaviour.isSidecar && "Always",
    startupProbe: probe("startup"),
    livenessProbe: probe("liveness"),
    readinessProbe: probe("readiness"),
    lifecycle: (postStart ?? preStop) && { postStart, preStop },
  };
}

const only = (behaviour: Behaviour, more: object = {}): object => ({
  containers: [container("main", behaviour)],
  ...more,
});

/** Each probe and hook notes its words as it has got them. The probe notes them only once. */
function expanding(): object {
  const words = ["$(PLAIN)", "$(FIELD)", "$(DERIVED)", "$(UNKNOWN)"];
  const noting = (kind: string): object => {
    const script = `count ${kind}; [ $n != 1 ] || note ${kind} "[$1]" "[$2]" "[$3]" "[$4]"`;
    return { exec: { command: ["sh", "-c", NOTES + script, "main", ...words] } };
  };
  const env = [
    { name: "PLAIN", value: "plain" },
    { name: "FIELD", valueFrom: { fieldRef: { fieldPath: "metadata.name" } } },
    { name: "DERIVED", value: "of-$(PLAIN)" },
  ];
  const livenessProbe = { ...noting("liveness"), periodSeconds: 5, initialDelaySeconds: 3 };
  const lifecycle = { preStop: noting("preStop") };
  return { containers: [{ ...container("main"), env, livenessProbe, lifecycle }] };
}

/** The periods keep a container's events apart, since the order of two that are due together is open. */
const SPECS: Readonly<Record<string, object>> = {
  "initial-delay": {
    containers: [
      container("live", { liveness: { periodSeconds: 5, initialDelaySeconds: 7, results: "++" } }),
      container("ready", {
        readiness: { periodSeconds: 7, initialDelaySeconds: 11, results: "++" },
      }),
    ],
  },
  "first-readiness": only({ readiness: { periodSeconds: 10, results: "---+" } }),
  thresholds: only({
    readiness: {
      periodSeconds: 5,
      initialDelaySeconds: 4,
      successThreshold: 2,
      failureThreshold: 2,
      results: "+-++-+--++",
    },
  }),
  "probe-timeout": only({ liveness: { periodSeconds: 5, failureThreshold: 2, results: "zz+" } }),
  startup: only({
    startup: { periodSeconds: 4, results: "--+" },
    liveness: { periodSeconds: 7, results: "++" },
    readiness: { periodSeconds: 25, results: "+" },
  }),
  "startup-kill": only({ startup: { periodSeconds: 4, failureThreshold: 2, results: "---+" } }),
  "liveness-kill": only({
    liveness: { periodSeconds: 6, failureThreshold: 2, results: "-+------" },
    preStop: { seconds: 1 },
  }),
  "liveness-back-off": only({
    liveness: { periodSeconds: 4, failureThreshold: 1, results: "---" },
  }),
  "liveness-unready": only({
    liveness: { periodSeconds: 8, failureThreshold: 1, results: "-" },
    readiness: { periodSeconds: 20, results: "+--+" },
  }),
  "liveness-grace": only(
    {
      stops: "never",
      liveness: {
        periodSeconds: 5,
        failureThreshold: 1,
        terminationGracePeriodSeconds: 7,
        results: "-+",
      },
    },
    { terminationGracePeriodSeconds: 3 },
  ),
  "crash-loop": only({ exits: ["2.4:1", "2.4:0", "2.4:1"] }),
  "busy-sync": {
    containers: [
      container("slow", {
        stops: 6,
        liveness: { periodSeconds: 5, failureThreshold: 1, results: "-" },
      }),
      container("crashing", { exits: ["6:1"] }),
    ],
  },
  init: only(
    {},
    {
      initContainers: [
        container("first", { exits: ["2.4:0"] }),
        container("second", { exits: ["3.4:0"] }),
      ],
    },
  ),
  "init-fails": only(
    {},
    { initContainers: [container("init", { exits: ["2.4:1", "2.4:1", "2.4:0"] })] },
  ),
  sidecars: only(
    { stops: 3 },
    {
      initContainers: [
        container("first", {
          isSidecar: true,
          startup: { periodSeconds: 4, results: "-+" },
          preStop: { seconds: 1 },
        }),
        container("init", { exits: ["2.4:0"] }),
        container("second", { isSidecar: true, stops: 3 }),
      ],
    },
  ),
  "sidecar-crash": only(
    {},
    { initContainers: [container("sidecar", { isSidecar: true, exits: ["4.4:0", "2.4:1"] })] },
  ),
  "sidecar-late": only(
    { stops: "never" },
    {
      initContainers: [container("sidecar", { isSidecar: true, stops: "never" })],
      terminationGracePeriodSeconds: 6,
    },
  ),
  "sidecar-of-job": only(
    { exits: ["4.4:0"] },
    { initContainers: [container("sidecar", { isSidecar: true })], restartPolicy: "Never" },
  ),
  "post-start": {
    containers: [
      container("first", {
        postStart: { seconds: 6 },
        liveness: { periodSeconds: 5, results: "+" },
      }),
      container("second"),
    ],
  },
  "post-start-fails": {
    containers: [
      container("first", { stops: 3, postStart: { seconds: 3, failures: 1 } }),
      container("second"),
    ],
  },
  "pre-stop": {
    containers: [container("hooked", { preStop: { seconds: 4 } }), container("plain")],
  },
  variables: expanding(),
  "pre-stop-fails": only({ preStop: { seconds: 3, failures: 1 } }),
  "pre-stop-outlasts": only(
    { stops: "never", preStop: { seconds: 60 } },
    { terminationGracePeriodSeconds: 5 },
  ),
  "ignores-sigterm": only(
    { stops: "never", preStop: { seconds: 4 } },
    { terminationGracePeriodSeconds: 10 },
  ),
  "late-probes": only({
    script:
      'trap "note SIGTERM; sleep 1; : >$own.late; sleep 5; exit" TERM; note start; sleep 100000 & wait',
    liveness: { periodSeconds: 3 },
    readiness: { periodSeconds: 1 },
  }),
};

const volumes = [{ name: "events", hostPath: { path: EVENTS_FOLDER, type: "DirectoryOrCreate" } }];

const pod = (name: string, spec: object, labels = {}) => ({
  apiVersion: "v1",
  kind: "Pod",
  metadata: { name, labels },
  spec: { ...spec, volumes },
});

export const PODS = Object.entries(SPECS).map(([name, spec]) => pod(name, spec));

/** It names its node, so that the scheduler adds no time. */
export function timedPod(name: string): object {
  const containers = [container("plain"), container("hooked", { preStop: { seconds: 1 } })];
  return pod(name, { containers, nodeName: "node-2" }, { app: "timed" });
}

const labels = { app: AGENT };

export const DAEMON_SET = {
  apiVersion: "apps/v1",
  kind: "DaemonSet",
  metadata: { name: AGENT },
  spec: {
    selector: { matchLabels: labels },
    template: {
      metadata: { labels },
      spec: {
        initContainers: [container("init", { script: "note start" })],
        containers: [
          container("main", { script: "note start; exec busybox tail -n +1 -f /events/log" }),
        ],
        volumes,
      },
    },
  },
};
