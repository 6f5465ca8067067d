import { describe, expect, it } from "vitest";
import { migrateSource, parseScenario, type SettingText } from "../../../src/scenario/index.ts";
import { open } from "../open.ts";

function scenario(version: 1 | 2, balancer: string, clients: string, rest = ""): string {
  return `lightcone: ${version}
title: T
services:
  lb: { program: load-balancer, calls: api, replicas: 2${balancer && `, ${balancer}`} }
  api: { replicas: 2 }
clients: { users: { calls: lb, count: [a, b], rate: 10/s${clients && `, ${clients}`} } }
run: { until: 1s }
${rest}`;
}

function migrate(text: string): string | undefined {
  const migrated = migrateSource(text, "test.yaml");
  if (!migrated.ok) throw new Error(JSON.stringify(migrated.error));
  return migrated.value;
}

function modelOf(text: string, set: readonly SettingText[] = []): unknown {
  const { document, replicaOptions } = open(text, set);
  return [document.clients, replicaOptions];
}

describe("the keys of clients", () => {
  it.each([
    ["timeout: 5s, deadline: 1s", "policy: { preset: failover, timeout: 5s, deadline: 1s }"],
    [
      "backoff: 0, keys: 2, retry: false",
      "policy: { preset: failover, retry: { initialBackoff: 0, maxAttempts: 1 } }, keys: 2",
    ],
    [
      "retry: false, overrides: { a: { retry: true } }",
      "policy: { preset: failover, retry: { maxAttempts: 1 } }, overrides: { a: { policy: { retry: { maxAttempts: unlimited } } } }",
    ],
    ["timeout: &t 1s, until: *t", 'policy: { preset: failover, timeout: 1s }, until: "1s"'],
  ])("%s become %s", (old, current) => {
    expect(migrate(scenario(1, "", old))).toBe(scenario(2, "", current));
  });

  it.each(["\n", "\r\n"])("keep their comments in a block with the line ending %j", (newline) => {
    const text = (version: number, ...lines: string[]): string =>
      [
        `lightcone: ${version}`,
        "title: T",
        "cluster: { program: raft, nodes: 3 }",
        "run: { until: 1s }",
        "workload:",
      ]
        .concat(
          lines.map((line) => `  ${line}`),
          "",
        )
        .join(newline);
    expect(migrate(text(1, "timeout: 1s # a", "rate: 1/s", "# b", "retry: false # c", "deadline: 3s"))).toBe(
      text(
        2,
        "policy: { preset: failover, timeout: 1s, retry: { maxAttempts: 1 }, deadline: 3s } # a",
        "rate: 1/s",
        "# b",
        "# c",
      ),
    );
  });

  it("are an error next to a policy", () => {
    expect(parseScenario(scenario(1, "", "timeout: 1s, policy: {}"), "test.yaml").ok).toBe(false);
  });
});

describe("the keys of a load balancer", () => {
  it.each([
    ["timeout: 1s", "policy: { timeout: 1s }"],
    ["retries: 2", "policy: { preset: proxy, retry: { maxAttempts: 3 } }"],
    [
      "retries: { most: 1, to: same, wait: 1s, on: [refused], onlyIdempotent: true }, timeout: 2s",
      "policy: { preset: proxy, retry: { maxAttempts: 2, target: same, initialBackoff: 1s, retryOn: [rejected], retryMethods: idempotent }, timeout: 2s }",
    ],
    [
      "retries: { most: 1, wait: 1s }",
      "policy: { preset: proxy, retry: { maxAttempts: 2, initialBackoff: 0 } }",
    ],
    [
      "like: haproxy, retries: { to: rule }",
      "preset: haproxy, policy: { retry: { target: algorithm, initialBackoff: 0 } }",
    ],
    [
      "retries: 1, nodeOptions: { lb1: { timeout: 1s } }",
      "policy: { preset: proxy, retry: { maxAttempts: 2 } }, nodeOptions: { lb1: { policy: { preset: proxy, retry: { maxAttempts: 2 }, timeout: 1s } } }",
    ],
  ])("%s become %s", (old, current) => {
    expect(migrate(scenario(1, old, ""))).toBe(scenario(2, current, ""));
  });
});

describe("a version 1 setting has the effect of the same key in the file", () => {
  const cases = [
    ["clients.users.timeout", "1s", ["", ""], ["", "timeout: 1s"]],
    ["clients.users.backoff", "5ms", ["", "retry: false"], ["", "retry: false, backoff: 5ms"]],
    ["clients.users.retry", "false", ["", ""], ["", "retry: false"]],
    ["services.lb.retries", "2", ["timeout: 1s", ""], ["timeout: 1s, retries: 2", ""]],
    ["services.lb.retries", "2", ["retries: { most: 1, to: same }", ""], ["retries: 2", ""]],
    ["services.lb.retries.most", "2", ["", ""], ["retries: 2", ""]],
  ] as const;
  const redispatch = [
    "services.lb.retries.to",
    "rule",
    ["like: haproxy", ""],
    ["like: haproxy, retries: { to: rule }", ""],
  ] as const;

  it.each([...cases, redispatch])("%s=%s in --set and in a claim", (path, value, [lb, users], after) => {
    const expected = modelOf(scenario(1, after[0], after[1]));
    expect(modelOf(scenario(1, lb, users), [[path, value]])).toEqual(expected);
    const claim = `claims: [{ say: S, with: { ${path}: ${value} }, expect: "metric(operations) > 0" }]`;
    const text = migrate(scenario(1, lb, users, claim))!;
    expect(modelOf(text, open(text).variantClaims[0]!.set)).toEqual(expected);
  });

  it.each(cases)("%s=%s in a parameter", (path, value, [lb, users], after) => {
    const text = migrate(scenario(1, lb, users, `params: { p: { path: ${path}, choices: [${value}] } }`))!;
    const [choice] = open(text).params[0]!.choices!;
    expect(modelOf(text, [["p", choice!]])).toEqual(modelOf(scenario(1, after[0], after[1])));
  });

  it("reports an error if a parameter would have to set two keys", () => {
    const params = "params: { p: { path: services.lb.retries.to, choices: [same, rule] } }";
    expect(migrateSource(scenario(1, "like: haproxy", "", params), "test.yaml").ok).toBe(false);
  });
});

it("accepts the old name and values of the gallery's parameter `retry`", () => {
  const params = "params: { maxAttempts: { path: clients.users.policy.retry.maxAttempts } }";
  expect(modelOf(scenario(2, "", "policy: { preset: failover }", params), [["retry", "false"]])).toEqual(
    modelOf(scenario(1, "", "retry: false")),
  );
});
