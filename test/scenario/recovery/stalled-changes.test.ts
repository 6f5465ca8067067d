import { expect, it } from "vitest";
import { createRun } from "../../../src/scenario/index.ts";
import { open } from "../open.ts";
import { verdictOf } from "./verdict.ts";

const USERS = "users: { calls: shop, rate: 5/s, policy: { timeout: 1s } }";
const shop = (options: string): string =>
  `shop: { replicas: 2, maxReplicas: 4, serviceTime: 5ms, ${options} }, api: { serviceTime: 5ms }`;
const MANAGED = shop("controlPlane: { call: api, policy: { timeout: 1s } }");
const LEASED = shop(
  "lease: { call: api, retryInterval: 1s, policy: { timeout: 1s } }, readinessProbe: { interval: 1s }, flags: { bad: 0% }, endpoints: { get: [{ flag: bad, crashRate: 100% }] }",
).replace("serviceTime: 5ms, ", "");
const CRASHES = `{ at: 5s, crash: api }, { at: 5s, reconfigure: shop, to: { flags: { bad: 100% } } },
  { at: 10s, reconfigure: shop, to: { flags: { bad: 0% } } }`;

it("does not advise a longer run while a change waits for a control plane that stays down", () => {
  expect(verdictOf(MANAGED, USERS, "{ at: 5s, crash: api }, { at: 10s, scale: shop, to: 4 }", 30)).toMatch(
    /waits for its control plane, api\. Restore the control plane to let it continue$/,
  );
});

it("finds no recovery if the repair waits for a control plane that stays down", () => {
  const faults =
    "{ at: 5s, crash: api }, { at: 10s, slow-node: shop, factor: 1000 }, { at: 12s, scale: shop, to: 4 }";
  expect(verdictOf(MANAGED, USERS, faults, 30)).toMatch(/^No recovery/);
});

it("finds no recovery if restarted replicas never pass their readiness probes", () => {
  expect(verdictOf(LEASED, USERS, CRASHES, 40)).toMatch(/^No recovery/);
});

it("still waits for a replica whose start outlasts the lookahead", () => {
  expect(
    verdictOf(
      "shop: { replicas: 2, maxReplicas: 4, startupTime: 1h }",
      USERS,
      "{ at: 10s, scale: shop, to: 4 }",
      30,
    ),
  ).toMatch(/is starting\. Increase run\.until$/);
});

it("blames the missing lease, not the earlier crash, for replicas that run but are not ready", () => {
  const run = createRun(
    open(
      `lightcone: 2\ntitle: T\nservices: { ${LEASED} }\nclients: { ${USERS} }\nfaults: [${CRASHES}]\nrun: { until: 40s }`,
    ),
  );
  run.advance();
  const { headline, detail } = run.result({ diagnoses: true }).diagnosis!;
  expect(headline).toMatch(/missing leases from api keep replicas of shop unavailable/i);
  expect(detail).toContain("2 replicas are running after a restart, but could not get a lease from api.");
});
