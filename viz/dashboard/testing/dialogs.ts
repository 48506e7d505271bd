import { FLATCAR } from "../../../core/operate/update-server/testing/questions.js";

type Fields = Readonly<Record<string, string>>;

/** A use of a dialog, on the service of `haltedFleet`. Controls are named as `Operator` finds them. */
export interface DialogUse {
  /** The `name` of the dialog. */
  readonly dialog: string;
  /** The address of the screen. */
  readonly at: string;
  /** The buttons that lead to it. The last one opens it. */
  readonly opens: readonly string[];
  /** Text that it must show. */
  readonly shows?: RegExp;
  /** Fields that are filled in wrongly first, and the complaint of the browser, the page or the service. */
  readonly mistake?: readonly [Fields, RegExp];
  readonly fills?: Fields;
  /** Text that must follow from these. */
  readonly yields?: RegExp;
  /** Its button, and an entry of the activity that must follow. Only a dialog that changes nothing has none. */
  readonly submit?: readonly [button: string, activity: string];
}

const APP = `app=${FLATCAR.appId}`;
const RELEASES = `#/releases?${APP}`;
const RELEASE = `#/release?${APP}&version=2.0.0`;
const GROUP = `#/group?${APP}&id=${FLATCAR.group.id}`;
const HOST = `#/host?${APP}&id=m12`;
const EVERY_GROUP = /to every group and processor: .*stable \(aarch64\)/;
const REQUIRED = /fill out|select an item/;

/** Every dialog of the web interface has at least one. `dialogs.test.ts` checks that, and Chromium runs them. */
export const DIALOG_USES: readonly DialogUse[] = [
  { dialog: "keys", at: "#/", opens: ["Keys"], shows: /Select the row/ },
  {
    dialog: "app",
    at: RELEASES,
    opens: ["Add application"],
    mistake: [{ Name: "Shop", Id: "a b" }, /^Id: found "a b"; expected an id in lower case/],
    fills: { Id: "shop" },
    submit: ["Save application", "added the application Shop"],
  },
  {
    dialog: "app",
    at: "#/refused",
    opens: ["Add application io.example.app"],
    mistake: [{}, REQUIRED],
    fills: { Name: "Shop" },
    submit: ["Save application", "added the application Shop"],
  },
  {
    dialog: "delete-app",
    at: RELEASES,
    opens: ["Edit application", "Delete Flatcar"],
    submit: ["Delete", "deleted the application Flatcar"],
  },
  {
    dialog: "channel",
    at: RELEASES,
    opens: ["Add channel"],
    mistake: [{ Name: "beta" }, /There is a channel beta for amd64 already/],
    fills: { Name: "lts" },
    submit: ["Save channel", "added the channel lts"],
  },
  {
    dialog: "withdraw",
    at: RELEASES,
    opens: ["Edit beta", "Withdraw release"],
    submit: ["Withdraw", "took the release from the channel beta"],
  },
  {
    dialog: "delete-channel",
    at: RELEASES,
    opens: ["Edit beta", "Delete the channel"],
    submit: ["Delete", "deleted the channel beta"],
  },
  {
    dialog: "floors",
    at: RELEASES,
    opens: ["Floors of stable (amd64)"],
    mistake: [{}, REQUIRED],
    fills: { "New floor": "0.8", Reason: "etcd" },
    submit: ["Save floor", "made 0.8.0 a floor of the channel stable"],
  },
  {
    dialog: "remove-floor",
    at: RELEASES,
    opens: ["Floors of stable (amd64)", "Remove the floor"],
    submit: ["Remove", "removed the floor 0.9.0"],
  },
  {
    dialog: "release",
    at: RELEASES,
    opens: ["Add release"],
    shows: /5\.0\.0\/update\.gz/,
    mistake: [{ Payload: "arm", "SHA-1": "1" }, /expected 40 hex digits/],
    fills: { "SHA-1": "" },
    submit: ["Save release", "added the release 5.0.0"],
  },
  {
    dialog: "delete-release",
    at: RELEASES,
    opens: ["Delete 0.8.0"],
    submit: ["Delete", "deleted the release 0.8.0"],
  },
  {
    dialog: "approve",
    at: RELEASES,
    opens: ["Approve 4.0.0"],
    shows: /https:\/\/dl\.test\/update\.gz Size 450,000,000 bytes SHA-256 abab/,
    fills: { "Download and verify": " " },
    submit: ["Approve", "approved the release 4.0.0"],
  },
  {
    dialog: "publish",
    at: RELEASES,
    opens: ["Publish 4.0.0"],
    mistake: [{}, REQUIRED],
    fills: { Channel: "beta", "Download and verify": " " },
    yields: /3 hosts will run 4\.0\.0.*Done after/,
    submit: ["Approve and start", "published 4.0.0 to the channel beta"],
  },
  {
    dialog: "group",
    at: "#/refused",
    opens: ["Add group for edge"],
    shows: /New channel edge for aarch64/,
    mistake: [{ Name: "" }, REQUIRED],
    fills: { Name: "Edge" },
    submit: ["Save group", "added the group Edge"],
  },
  {
    dialog: "group",
    at: GROUP,
    opens: ["Edit group"],
    shows: /Group stable \(amd64\)/,
    mistake: [{ Track: "canary" }, /has the track canary for amd64/],
    fills: { Track: "main" },
    submit: ["Save group", "changed the group stable (track)"],
  },
  {
    dialog: "delete-group",
    at: GROUP,
    opens: ["Delete the group"],
    submit: ["Delete", "deleted the group stable"],
  },
  {
    dialog: "policy",
    at: GROUP,
    opens: ["Edit policy"],
    shows: /A halt stops the release in every group/,
    mistake: [{ "Failed hosts": "" }, /Every group needs a halt rule/],
    fills: { "% failed": "5", Stage: "2", "Soak time": "1h", "Silent hosts always keep": " " },
    yields: /Present policy New policy/,
    submit: ["Save policy", "(halt rules, stage, soak time, places of silent hosts)"],
  },
  {
    dialog: "resume-rollout",
    at: "#/rollout?id=1",
    opens: ["Resume"],
    shows: EVERY_GROUP,
    submit: ["Resume", "resumed the rollout of 2.0.0 to stable (aarch64)"],
  },
  {
    dialog: "abort-rollout",
    at: "#/rollout?id=1",
    opens: ["Abort"],
    shows: EVERY_GROUP,
    submit: ["Abort", "aborted the rollout of 2.0.0 to stable (aarch64)"],
  },
  {
    dialog: "resume-release",
    at: RELEASE,
    opens: ["Resume the release"],
    shows: EVERY_GROUP,
    submit: ["Resume", "resumed the release 2.0.0"],
  },
  {
    dialog: "abort-release",
    at: RELEASE,
    opens: ["Abort the release"],
    shows: EVERY_GROUP,
    submit: ["Abort", "aborted the release 2.0.0"],
  },
  {
    dialog: "retry-hosts",
    at: RELEASE,
    opens: ["Retry all on vmware"],
    shows: /Retry 3 hosts/,
    mistake: [{}, /Only the halt holds them/],
    fills: { "Resume 2.0.0": " " },
    submit: ["Retry and resume", "resumed the rollout of 2.0.0 to stable (amd64)"],
  },
  {
    dialog: "forget-hosts",
    at: "#/hosts?standing=failed",
    opens: ["Select all 5", "Forget"],
    shows: /Forget 5 hosts/,
    submit: ["Forget", "forgot 5 hosts"],
  },
  {
    dialog: "retry-host",
    at: HOST,
    opens: ["Retry"],
    submit: ["Retry", "let the host web-12 try again"],
  },
  {
    dialog: "rename-host",
    at: HOST,
    opens: ["Rename"],
    fills: { Name: "db-1" },
    submit: ["Save name", "renamed the host web-12 to db-1"],
  },
  {
    dialog: "forget-host",
    at: HOST,
    opens: ["Forget"],
    submit: ["Forget", "forgot the host web-12"],
  },
  {
    dialog: "reboot-group",
    at: "#/refused",
    opens: ["Add reboot group workers"],
    mistake: [{ Slots: "-1" }, /greater than or equal to 0/],
    fills: { Slots: "2" },
    submit: ["Save reboot group", "added the reboot group workers"],
  },
  {
    dialog: "delete-reboot-group",
    at: "#/reboots",
    opens: ["Delete the reboot group spare"],
    submit: ["Delete", "deleted the reboot group spare"],
  },
  {
    dialog: "free-slot",
    at: "#/reboots",
    opens: ["Free the slot"],
    submit: ["Free the slot", "freed the slot of m17"],
  },
];
