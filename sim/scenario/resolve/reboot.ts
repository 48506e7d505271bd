import { methodSettingsOf } from "../policy/reboot-method.js";
import type { RebootGate } from "../policy/reboot-spec.js";
import { readWindow } from "../policy/window.js";
import type { RawReboot } from "../schema/reboot.js";
import type { RawHostGroup, RawScenario } from "../schema/schema.js";
import type { HostSpec } from "../spec/host.js";
import { splitStart } from "../values/window-text.js";
import type { Path, SourceDocument } from "../yaml/document.js";
import { mergeCloudConfig } from "../yaml/merge-cloud-config.js";

type Settings = Pick<HostSpec, "timezone" | "gate" | "reboot"> & { readonly cloudConfig: string };

/**
 * Returns how the hosts of a group reboot. What locksmith has a setting for becomes a part of their cloud-config.
 *
 * @param at - path of the host group
 */
export function resolveReboot(
  source: SourceDocument,
  raw: RawScenario,
  at: Path,
  group: RawHostGroup,
  cloudConfig: string,
): Settings {
  const reboot: RawReboot = { ...raw.reboot, ...given(group.reboot) };
  const place = (key: keyof RawReboot): Path =>
    group.reboot?.[key] === undefined ? ["reboot", key] : [...at, "reboot", key];
  checkWindow(source, place, reboot);
  const gate = resolveGate(source, place, reboot);
  const timezone = group.timezone ?? reboot.timezone;
  const method = methodSettingsOf(reboot);
  const addition = cloudConfigOf(reboot);
  return {
    ...(timezone === undefined ? {} : { timezone }),
    ...(gate === null ? {} : { gate }),
    ...(method === null ? {} : { reboot: method }),
    cloudConfig: addition === null ? cloudConfig : mergeCloudConfig(cloudConfig, addition),
  };
}

function given(reboot: RawReboot | undefined): RawReboot {
  const entries = Object.entries(reboot ?? {}).filter(([, value]) => value !== undefined);
  return Object.fromEntries(entries);
}

/** Returns the settings of locksmith as a cloud-config, or null if there are none. */
function cloudConfigOf(reboot: RawReboot): string | null {
  const { strategy, group, window_length: length } = reboot;
  const start = reboot.window_start && splitStart(reboot.window_start).read;
  const locksmith = Object.entries({ group, window_start: start, window_length: length }).filter(
    ([, value]) => value !== undefined,
  );
  if (strategy === undefined && locksmith.length === 0) return null;
  const coreos = {
    ...(strategy === undefined ? {} : { update: { "reboot-strategy": strategy } }),
    ...(locksmith.length === 0 ? {} : { locksmith: Object.fromEntries(locksmith) }),
  };
  return `#cloud-config\n${JSON.stringify({ coreos })}\n`;
}

function checkWindow(
  source: SourceDocument,
  place: (key: keyof RawReboot) => Path,
  { window_start: start, window_length: length }: RawReboot,
): void {
  if (start === undefined && length === undefined) return;
  if (start === undefined || length === undefined) {
    const [there, missing] =
      start === undefined
        ? (["window_length", "window_start"] as const)
        : (["window_start", "window_length"] as const);
    const advice = "Add it. With one of them locksmithd exits.";
    const expected = "window_start and window_length";
    source.report(place(there), "E_SCENARIO_MISSING_KEY", `no "${missing}"`, expected, advice);
    return;
  }
  readWindow(source, place, start, length);
}

function resolveGate(
  source: SourceDocument,
  place: (key: keyof RawReboot) => Path,
  { healthy, wait = 0 }: RawReboot,
): RebootGate | null {
  if (healthy === undefined) return wait === 0 ? null : { lasting: wait };
  const { unit, port, key, within, otherwise } = healthy;
  if (unit === undefined && port === undefined && key === undefined) {
    const expected = "unit, port or key";
    const advice = "Say what must be healthy, such as unit: db.service.";
    source.report(place("healthy"), "E_SCENARIO_MISSING_KEY", "no condition", expected, advice);
  }
  if ((within === undefined) !== (otherwise === undefined)) {
    const [found, expected] =
      within === undefined ? ["otherwise", "within, such as 10m"] : ["within", "otherwise"];
    const advice = `Add ${expected}. One says when the update has failed, the other what follows.`;
    const path = [...place("healthy"), found];
    source.report(path, "E_SCENARIO_MISSING_KEY", `${found} alone`, expected, advice, "key");
  }
  return {
    ...(unit === undefined ? {} : { unit }),
    ...(port === undefined ? {} : { port }),
    ...(key === undefined ? {} : { key }),
    lasting: healthy.for + wait,
    ...(within === undefined ? {} : { within }),
    ...(otherwise === undefined ? {} : { otherwise }),
  };
}
