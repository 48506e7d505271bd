import { expect, test } from "vitest";
import { HOUR, MINUTE } from "../../kernel/index.js";
import { FLATCAR } from "./testing/questions.js";
import { Service } from "./testing/service.js";

const HOSTS = Array.from({ length: 12 }, (_, i) => `h${i}`);

function published() {
  const service = new Service(FLATCAR.policy(), FLATCAR.release("2.0.0"));
  for (const host of HOSTS) service.check(host);
  service.change(FLATCAR.publish("2.0.0"));
  return service;
}

const error = (errorCode: number) => ({ type: 3, result: 0, errorCode: errorCode + 2 ** 28 });

function lose(service: Service, hosts: readonly string[]) {
  for (const host of hosts) if (service.check(host)) service.send(host, "1.0.0", error(9));
}

test("hosts try a failed download again, and the rollout ends", () => {
  const service = published();
  lose(service, HOSTS.slice(0, 3));
  for (const host of HOSTS) service.update(host);
  expect(service.rollout?.status).toBe("done");
});

test("a payload that no host can download halts, and a resume counts from zero", () => {
  const service = published();
  lose(service, HOSTS.slice(0, 6));
  expect(service.rollout).toMatchObject({ status: "halted", haltReason: "downloads" });
  service.wait(MINUTE);
  service.steer("resume");
  lose(service, HOSTS.slice(0, 5));
  expect(service.rollout?.status).toBe("running");
});

test("a payload that has arrived before halts only after an hour of failures", () => {
  const service = published();
  service.update("first");
  lose(service, HOSTS);
  expect(service.rollout?.status).toBe("running");
  service.wait(HOUR);
  lose(service, HOSTS);
  expect(service.rollout?.haltReason).toBe("downloads");
});

test("hosts that fail while others download say nothing of the payload", () => {
  const service = published();
  for (const host of HOSTS) {
    lose(service, [host]);
    service.update(`beside-${host}`);
  }
  for (let round = 0; round < 3; round++) {
    lose(service, HOSTS);
    for (const host of HOSTS) service.send(`beside-${host}`, "2.0.0", undefined, "second");
    service.wait(HOUR);
  }
  expect(service.rollout).toMatchObject({ status: "running", isStalled: true });
});

test("a host that reports from the granted version has updated, whatever it reports or has reported", () => {
  const service = published();
  for (const host of HOSTS.slice(0, 6)) {
    service.check(host);
    service.send(host, "2.0.0", error(2503), "second");
  }
  for (const host of HOSTS.slice(6)) {
    service.fail(host);
    service.send(host, "2.0.0", undefined, "second");
  }
  expect(service.rollout?.status).toBe("done");
});

test("a release is a group's fallback although one host could never download it", () => {
  const service = published();
  lose(service, HOSTS.slice(0, 1));
  for (const host of HOSTS.slice(1)) service.update(host);
  service.change(FLATCAR.release("3.0.0"), FLATCAR.publish("3.0.0"));
  expect(service.flatcar?.groups.get(FLATCAR.group.id)?.provenRelease).toBe("2.0.0");
});

test("a host that cannot download does not hold back the next stage", () => {
  const service = published();
  service.change(FLATCAR.policy({ stage: 1 }));
  lose(service, HOSTS.slice(0, 1));
  for (const host of HOSTS.slice(1)) service.update(host);
  expect(service.rollout).toMatchObject({ status: "running", hasPassed: true });
});
