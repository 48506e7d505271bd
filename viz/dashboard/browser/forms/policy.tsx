import { type ReactNode, useEffect, useRef, useState } from "react";
import type { GroupView } from "../../../../core/dashboard/index.js";
import { HOUR } from "../../../../core/kernel/index.js";
import { type NebraskaPolicy, UNCOUNTED_UPDATES } from "../../../../core/models/update/index.js";
import { soakOf, waveProblemOf, withHalt } from "../../../../core/operate/update-server/index.js";
import { Dialog, Opener, type Submit } from "../parts/dialog.js";
import { Choice, checkDuration, Duration, Field, textIn } from "../parts/fields.js";
import { Empty, Notice } from "../parts/layout.js";
import { useSession } from "../session.js";
import { hostsText, PERCENT, readDuration } from "../words.js";
import { Forecast } from "./forecast.js";
import { specOf } from "./group.js";

interface PolicyProps {
  readonly appId: string;
  readonly group: GroupView;
  /** The release that is about to be published. */
  readonly version?: string;
}

/** Edits a policy beside its forecast. A viewer can try one, but not save it. */
export function EditPolicy(props: PolicyProps): ReactNode {
  const { can, overview } = useSession();
  if (!can("put-group") && !overview.hasForecasts) return null;
  return (
    <Opener
      label={can("put-group") ? "Edit policy" : "Try a policy"}
      about={`for ${props.group.label}`}
    >
      <PolicyDialog {...props} />
    </Opener>
  );
}

function PolicyDialog({ appId, group, version }: PolicyProps): ReactNode {
  const { can } = useSession();
  const [initial] = useState(group.policy);
  /** A text says what is wrong with the form. */
  const [draft, setDraft] = useState<NebraskaPolicy | string>();
  const fields = useRef<HTMLFieldSetElement>(null);
  // An edit may add or remove fields, so the form is read after it was rendered.
  const [edits, setEdits] = useState(0);
  useEffect(() => {
    const form = fields.current?.form;
    if (edits === 0 || !form) return;
    checkWaves(form, initial);
    const wrong = fields.current?.querySelector<HTMLInputElement>("input:invalid");
    setDraft(
      wrong
        ? `${wrong.labels?.[0]?.textContent}: ${wrong.validationMessage}`
        : policyIn(new FormData(form), initial),
    );
  }, [edits, initial]);
  const onEdit = () => setEdits(edits + 1);
  const submit: Submit = {
    label: "Save policy",
    done: `Saved the policy of ${group.label}.`,
    changes: (form) => [
      { kind: "put-group", appId, group: { ...specOf(group), policy: policyIn(form, initial) } },
    ],
  };
  const isWrong = typeof draft === "string";
  return (
    <Dialog
      name="policy"
      title={`Policy of ${group.label}`}
      hasForecast
      submit={can("put-group") ? submit : undefined}
    >
      {JSON.stringify(group.policy) !== JSON.stringify(initial) && (
        <Notice tone="warn">
          The policy has changed since you opened this form. Saving replaces that change.
        </Notice>
      )}
      <div className="beside">
        <fieldset ref={fields} aria-label="Rules" onChange={onEdit}>
          <Field
            type="checkbox"
            label="Updates are enabled"
            name="enabled"
            defaultChecked={initial.updatesEnabled}
          />
          <Order policy={initial} onEdit={onEdit} />
          <Limits policy={initial} />
          <HaltRules policy={initial} />
          <Promotion policy={initial} />
          <OfficeHours policy={initial} />
        </fieldset>
        <div className="panel">
          <h3>Forecast</h3>
          {isWrong && <Empty>{draft}</Empty>}
          <div hidden={isWrong}>
            <Forecast
              appId={appId}
              group={group}
              version={version}
              policy={isWrong ? undefined : draft}
            />
          </div>
        </div>
      </div>
    </Dialog>
  );
}

/** Marks the field of a wave that is out of order. The browser then shows the message, and submits nothing. */
function checkWaves(form: HTMLFormElement, initial: NebraskaPolicy): void {
  const data = new FormData(form);
  const inputsOf = (id: FormDataEntryValue) => ({
    at: form.elements.namedItem(`at${id}`) as HTMLInputElement,
    share: form.elements.namedItem(`share${id}`) as HTMLInputElement,
  });
  const rows = data.getAll("wave").map(inputsOf);
  for (const { at, share } of rows) {
    checkDuration(at);
    share.setCustomValidity("");
  }
  if (rows.some(({ at, share }) => !at.validity.valid || !share.validity.valid)) return;
  const problem = waveProblemOf(policyIn(data, initial).waves ?? []);
  if (problem !== null) rows[problem.index]?.[problem.field].setCustomValidity(problem.sentence);
}

/** The service's limits. */
const COUNT_MAX = 2 ** 31 - 1;
const WAVES_MAX = 100;

const SHARE = { type: "number", min: 0, max: 100, step: "any" };

const FIRST_WAVES: NonNullable<NebraskaPolicy["waves"]> = [
  { at: 0, share: 10 * PERCENT },
  { at: 4 * HOUR, share: 100 * PERCENT },
];

function Order({ policy, onEdit }: { policy: NebraskaPolicy; onEdit: () => void }): ReactNode {
  const { waves = FIRST_WAVES, throttle = { over: 6 * HOUR, from: 5 * PERCENT } } = policy;
  const [order, setOrder] = useState(policy.waves ? "waves" : policy.throttle ? "throttle" : "");
  // A row's id is its index in the policy, or beyond the last if the row is new.
  const [rows, setRows] = useState(waves.map((wave, id) => ({ ...wave, id })));
  const replace = (changed: typeof rows) => {
    setRows(changed);
    onEdit();
  };
  const added = {
    id: Math.max(waves.length, (rows.at(-1)?.id ?? 0) + 1),
    at: 2 * (rows.at(-1)?.at || HOUR),
    share: 100 * PERCENT,
  };
  return (
    <>
      <Choice
        label="Hosts get a release"
        name="order"
        value={order}
        onChange={({ target }) => setOrder(target.value)}
        options={[
          ["", "as they ask for it"],
          ["waves", "in waves"],
          ["throttle", "gradually"],
        ]}
      />
      {order === "throttle" && (
        <div className="fields">
          <Field
            {...SHARE}
            required
            label="% of hosts at once"
            name="from"
            defaultValue={throttle.from / PERCENT}
          />
          <Duration label="All hosts after" name="over" initial={throttle.over} />
        </div>
      )}
      {order === "waves" &&
        rows.map(({ id, at, share, machines }, index) => (
          <div className="fields" key={id}>
            <input type="hidden" name="wave" value={id} />
            <Duration label={`Wave ${index + 1} after`} name={`at${id}`} initial={at} />
            <Field
              {...SHARE}
              required
              label={machines ? `% of ${hostsText(machines.length)}` : "Up to % of hosts"}
              name={`share${id}`}
              defaultValue={share / PERCENT}
            />
            <button
              type="button"
              aria-label={`Remove wave ${index + 1}`}
              data-edits
              disabled={rows.length === 1}
              onClick={() => replace(rows.toSpliced(index, 1))}
            >
              Remove
            </button>
          </div>
        ))}
      {order === "waves" && (
        <small>A share includes the earlier waves. It is rounded down, to at least one host.</small>
      )}
      {order === "waves" && (
        <button
          type="button"
          data-edits
          disabled={rows.length >= WAVES_MAX}
          onClick={() => replace([...rows, added])}
        >
          Add wave
        </button>
      )}
    </>
  );
}

function Limits({ policy }: { policy: NebraskaPolicy }): ReactNode {
  const { maxUpdatesPerPeriod: max } = policy;
  return (
    <>
      <div className="fields">
        <Field
          type="number"
          min={0}
          max={COUNT_MAX}
          placeholder="no limit"
          label="Updates at most"
          name="max"
          defaultValue={max < UNCOUNTED_UPDATES ? max : ""}
        />
        <Duration label="Per period of" name="period" isPositive initial={policy.periodInterval} />
        <Duration label="Update timeout" name="timeout" isPositive initial={policy.updateTimeout} />
      </div>
      <Field
        type="checkbox"
        label="Safe mode"
        hint="One host at a time, until the release has worked on one."
        name="safe"
        defaultChecked={policy.safeMode}
      />
    </>
  );
}

function HaltRules({ policy }: { policy: NebraskaPolicy }): ReactNode {
  const { halt = {} } = withHalt(policy);
  const count = { type: "number", min: 0, max: COUNT_MAX, placeholder: "no rule" };
  const check = (fieldset: HTMLFieldSetElement) => {
    const inputs = [...fieldset.querySelectorAll("input")];
    const hasRule = inputs.some(({ value }) => value !== "");
    inputs[0]?.setCustomValidity(
      hasRule ? "" : "Every group needs a halt rule. Fill in at least one.",
    );
  };
  return (
    <fieldset onInput={({ currentTarget }) => check(currentTarget)}>
      <legend>Halt the release at</legend>
      <div className="fields">
        <Field {...count} label="Failed hosts" name="failures" defaultValue={halt.failures} />
        <Field
          {...SHARE}
          placeholder="no rule"
          label="% failed"
          name="rate"
          defaultValue={halt.rate && halt.rate / PERCENT}
        />
        <Field {...count} label="Silent hosts" name="silent" defaultValue={halt.silent} />
      </div>
      <small>
        A host has failed if it cannot verify or install the release, or rolls back. A download that
        breaks off (error 9) or gets an HTTP error doesn't count: the host tries again, and only a
        series of them halts the release. A halt stops the release in every group. At least one rule
        is needed.
      </small>
    </fieldset>
  );
}

function Promotion({ policy }: { policy: NebraskaPolicy }): ReactNode {
  return (
    <>
      <fieldset>
        <legend>Among the groups</legend>
        <div className="fields">
          <Field
            type="number"
            min={1}
            max={100}
            placeholder="last"
            label="Stage"
            name="stage"
            defaultValue={policy.stage}
          />
          <Duration label="Soak time" name="soak" initial={soakOf(policy)} />
        </div>
        <small>
          Lower stages get a release first. Their hosts must run it for the soak time before the
          next wave or stage begins.
        </small>
      </fieldset>
      <Field
        type="checkbox"
        label="Slow start"
        hint="A release begins with five hosts, and spreads as they survive it. Recommended without a limit."
        name="slow"
        defaultChecked={policy.slowStart}
      />
      <Field
        type="checkbox"
        label="Silent hosts always keep their places"
        hint="Otherwise they halt the release, or give up their places if other hosts vanish as often."
        name="keeps"
        defaultChecked={policy.keepsPlaces}
      />
    </>
  );
}

function OfficeHours({ policy }: { policy: NebraskaPolicy }): ReactNode {
  return (
    <>
      <Field
        type="checkbox"
        label="Office hours only"
        hint="Monday to Friday, 9:00 to 17:00."
        name="office"
        defaultChecked={policy.officeHours}
      />
      <Choice
        label="Time zone of the office"
        name="zone"
        defaultValue={policy.timezone || "UTC"}
        options={[
          ...new Set([policy.timezone || "UTC", "UTC", ...Intl.supportedValuesOf("timeZone")]),
        ]}
      />
    </>
  );
}

/** Reads a valid form. What the form doesn't show is kept from `initial`. */
function policyIn(form: FormData, initial: NebraskaPolicy): NebraskaPolicy {
  const {
    waves,
    throttle: _,
    stage,
    soak,
    safeModeSoak,
    keepsPlaces,
    slowStart,
    ...kept
  } = initial;
  const has = (name: string) => textIn(form, name) !== "";
  const count = (name: string) => Number(textIn(form, name));
  const share = (name: string) => Math.round(count(name) * PERCENT);
  const duration = (name: string) => readDuration(textIn(form, name)) ?? 0;
  const wave = (id: number) => ({
    ...waves?.[id],
    at: duration(`at${id}`),
    share: share(`share${id}`),
  });
  const rules = {
    ...(has("failures") && { failures: count("failures") }),
    ...(has("rate") && { rate: share("rate") }),
    ...(has("silent") && { silent: count("silent") }),
  };
  return {
    ...kept,
    updatesEnabled: has("enabled"),
    safeMode: has("safe"),
    officeHours: has("office"),
    timezone: textIn(form, "zone"),
    maxUpdatesPerPeriod: has("max")
      ? count("max")
      : Math.max(UNCOUNTED_UPDATES, kept.maxUpdatesPerPeriod),
    periodInterval: duration("period"),
    updateTimeout: duration("timeout"),
    ...(has("wave") && { waves: form.getAll("wave").map(Number).map(wave) }),
    ...(has("over") && { throttle: { over: duration("over"), from: share("from") } }),
    halt: rules,
    ...(has("stage") && { stage: count("stage") }),
    ...(duration("soak") > 0 && { soak: duration("soak") }),
    ...(has("slow") && { slowStart: true }),
    ...(has("keeps") && { keepsPlaces: true }),
  };
}
