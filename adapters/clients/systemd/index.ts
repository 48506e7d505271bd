/**
 * The systemd of a real host, over SSH: D-Bus for its manager, and a shell for unit files.
 *
 *     const systemd = await LiveSystemd.over(new OpenSshShell({ host: "web1" }, { shared: true }));
 *     systemd.changes.subscribe(({ name, activeState }) => console.log(name, activeState));
 *     await systemd.request({ call: "write-unit", unit: "hello.service", text });
 *     const reply = await systemd.request({ call: "start", unit: "hello.service", mode: "replace" });
 *     if (!reply.ok) console.error(reply.message);
 *
 * Requests and replies are those of the modelled systemd in `core/models/systemd`, so fleetd works with either.
 */

export { BusError, type BusSignal, SystemBus } from "./bus.js";
export { LiveSystemd } from "./manager.js";
