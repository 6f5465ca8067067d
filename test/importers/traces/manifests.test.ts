import { describe, expect, it } from "vitest";
import { formatInputError } from "../../../src/base/index.ts";
import { call, imported, slots, toOtlp, traces, tryImport, type Span } from "./recording.ts";

const request = (at: number, start: number, end: number, client: Partial<Span> = {}): Span => ({
  service: "web",
  from: at - 1,
  to: end + 1,
  children: [call("web", { service: "reviews.shop", from: start, to: end }, client)],
});
const CALM = toOtlp(traces(50, 1, (at) => request(at, at, at + 20)));

const deployment = (name: string, spec: string, container = ""): string => `apiVersion: apps/v1
kind: Deployment
metadata: { name: ${name} }
spec: { ${spec}, template: { metadata: { labels: { app: reviews } }, spec: { containers: [{ name: istio-proxy, resources: { requests: { cpu: 100m } } }, { name: main, ${container} }] } } }
---
`;
const routes = (http: string): string => `apiVersion: networking.istio.io/v1
kind: VirtualService
metadata: { name: reviews }
spec: { hosts: [reviews], http: [${http}] }
`;
const autoscalerOf = (name: string, min: number, max: number): string => `apiVersion: autoscaling/v1
kind: HorizontalPodAutoscaler
metadata: { name: ${name} }
spec: { scaleTargetRef: { name: ${name} }, minReplicas: ${min}, maxReplicas: ${max} }
---
`;
const TO_REVIEWS = "route: [{ destination: { host: reviews.shop.svc.cluster.local } }]";
const POLICY = "services.web.policies.reviews-shop";

describe("a Deployment", () => {
  const inNamespace = (namespace: string, replicas: number): string =>
    deployment(`reviews, namespace: ${namespace}`, `replicas: ${replicas}`);

  it.each([
    [
      "in the traced namespace counts alone",
      inNamespace("shop", 3) + inNamespace("staging", 2),
      3,
      "staging/reviews",
    ],
    [
      "in each of two other namespaces is ignored",
      inNamespace("prod", 3) + inNamespace("staging", 2),
      undefined,
      "several namespaces",
    ],
    ["in one other namespace is ignored", inNamespace("staging", 7), undefined, "another namespace"],
    [
      "that states another dotted name is ignored",
      deployment(
        "reviews-worker",
        "replicas: 7",
        "env: [{ name: OTEL_SERVICE_NAME, value: reviews.worker }]",
      ),
      undefined,
      "no service in the traces has their name",
    ],
    ["that is repeated counts once", inNamespace("shop", 2) + inNamespace("shop", 3), 3, "the same name"],
  ])("%s", async (_, manifests, replicas, note) => {
    const { at, notes } = await imported([CALM, manifests]);
    expect([at("services.reviews-shop.replicas"), notes]).toEqual([replicas, expect.stringContaining(note)]);
  });

  it.each([
    ["reviews", 2],
    ["reviews-app", undefined],
  ])("of another component with the same label is not a version of %s", async (name, replicas) => {
    const database = deployment("reviews-db", "replicas: 3").replace("name: main", "name: mysql");
    const { at, notes } = await imported([CALM, database + deployment(name, "replicas: 2")]);
    expect(at("services.reviews-shop.replicas")).toBe(replicas);
    expect(notes).toMatch(/their components differ: Deployment reviews-db/);
  });

  it("gives the replicas of all versions, and the probes of the main container", async () => {
    const probes =
      "readinessProbe: { periodSeconds: 5, failureThreshold: 2 }, livenessProbe: { initialDelaySeconds: 15 }, resources: { limits: { memory: 1Gi } }";
    const { at, notes } = await imported([
      CALM,
      deployment("reviews-v1", "replicas: 2", probes) + deployment("reviews-v2", "replicas: 3"),
    ]);
    expect(at("services.reviews-shop")).toMatchObject({
      replicas: 5,
      readinessProbe: { interval: "5s", failureThreshold: 2 },
      livenessProbe: { initialDelay: "15s" },
    });
    expect(notes).toContain("the resource limits of Deployment reviews-v1");
  });

  it.each(["tcpSocket: { port: 80 }", "exec: { command: [ls] }"])(
    "ignores a probe with %s, which does not queue",
    async (handler) => {
      const { at, notes } = await imported([
        CALM,
        deployment("reviews-v1", "replicas: 2", `livenessProbe: { ${handler} }`),
      ]);
      expect(at("services.reviews-shop.livenessProbe")).toBeUndefined();
      expect(notes).toContain("livenessProbe of Deployment reviews-v1");
    },
  );

  it.each([
    ["its name", "name: reviews", "30s"],
    ["its image", "name: server, image: 'example.com/shop/reviews:1.2'", "30s"],
    [
      "its variables",
      "name: server, env: [{ name: OTEL_RESOURCE_ATTRIBUTES, value: 'a=b,service.name=reviews' }]",
      "30s",
    ],
    ["nothing", "name: server", undefined],
  ])("takes only the probe of the container that %s identifies", async (_, container, interval) => {
    const manifest = deployment("reviews-v1", "replicas: 1", "livenessProbe: { periodSeconds: 30 }")
      .replace("name: istio-proxy", "name: uploader, livenessProbe: { periodSeconds: 1 }")
      .replace("name: main", container);
    const { at, notes } = await imported([CALM, manifest]);
    expect(at("services.reviews-shop.livenessProbe.interval")).toBe(interval);
    expect(notes).toContain("the probes of container uploader of Deployment reviews-v1");
  });

  it.each([
    ["http", true],
    ["80", true],
    ["9090", false],
  ])("takes a probe on port %s only if requests use that port", async (port, isTaken) => {
    const container = `ports: [{ containerPort: 9090 }, { name: http, containerPort: 80 }], livenessProbe: { httpGet: { port: ${port} } }`;
    const { at, notes } = await imported([CALM, deployment("reviews", "minReadySeconds: 5", container)]);
    expect(at("services.reviews-shop.livenessProbe") !== undefined).toBe(isTaken);
    expect(notes.includes("separate port")).toBe(!isTaken);
    expect(notes).toContain("`minReadySeconds` of Deployment reviews");
  });

  it("divides the lower bound of a limit among the replicas", async () => {
    const spans = Array.from({ length: 60 }, (_, at) => request(10 * at, 10 * at, 10 * at + 55));
    const { text } = await imported([toOtlp(spans), deployment("reviews", "replicas: 3")]);
    expect(text).toMatch(/reviews-shop:\n *concurrency: 10000 # assumed: .*; lower bound 2\n/);
  });

  it("divides a limit that the traces show for one process among the replicas", async () => {
    const acquire = slots(4);
    const busy = traces(1_000, 80, (at, _, random) => {
      const work = 20 + 40 * random();
      return request(at, at, acquire(at, work) + work);
    });
    const { text } = await imported([toOtlp(busy), deployment("reviews", "replicas: 2")]);
    expect(text).toContain("concurrency: 2 # assumed");
    const three = deployment("reviews", "replicas: 3");
    expect((await imported([toOtlp(busy), three])).at("services.reviews-shop.concurrency")).toBe(2);
    const scaled = await imported([toOtlp(busy), three + autoscalerOf("reviews", 5, 9)]);
    expect(scaled.at("services.reviews-shop")).toMatchObject({ replicas: 5, concurrency: 1 });
  });
});

describe("a HorizontalPodAutoscaler", () => {
  const autoscaler = (
    metric: string,
  ): string => `{"apiVersion": "v1", "kind": "List", "items": [{"kind": "HorizontalPodAutoscaler", "metadata": {"name": "h"},
"spec": {"scaleTargetRef": {"name": "reviews"}, "minReplicas": 2, "maxReplicas": 6, "behavior": {"scaleUp": {"policies": [{"type": "Pods", "value": 1, "periodSeconds": 60}]}},
"metrics": [{"type": "Resource", "resource": {"name": "${metric}", "target": {"averageUtilization": 70}}}]}}]}`;
  const workload = deployment("reviews", "paused: false", "resources: { requests: { cpu: 250m } }");

  it("gives the bounds, the target and the behavior", async () => {
    const { at } = await imported([autoscaler("cpu"), CALM, workload]);
    expect(at("services.reviews-shop")).toMatchObject({
      replicas: 2,
      maxReplicas: 6,
      autoscale: {
        target: "70%",
        cpuRequest: 0.35,
        minReplicas: 2,
        behavior: { scaleUp: { policies: [{ type: "replicas", value: 1, period: "60s" }] } },
      },
    });
  });

  it("has a target of 80% by default", async () => {
    const { at } = await imported([CALM, workload + autoscalerOf("reviews", 1, 3)]);
    expect(at("services.reviews-shop.autoscale.target")).toBe("80%");
  });

  it("of a canary does not limit the whole service", async () => {
    const versions = deployment("reviews-v1", "replicas: 8") + deployment("reviews-v2", "replicas: 1");
    const { at, notes } = await imported([CALM, versions + autoscalerOf("reviews-v2", 1, 2)]);
    expect(at("services.reviews-shop.replicas")).toBe(9);
    expect(notes).toContain("they scale only one version of a service");
  });

  it("is listed as ignored if it scales on memory", async () => {
    const { at, notes } = await imported([autoscaler("memory"), CALM, workload]);
    expect(at("services.reviews-shop.autoscale")).toBeUndefined();
    expect(notes).toContain("the metrics and maxReplicas of HorizontalPodAutoscaler h");
  });
});

describe("a VirtualService", () => {
  it("has one attempt more than its retries, a timeout for each, and a deadline", async () => {
    const { at } = await imported([
      CALM,
      routes(
        `{ ${TO_REVIEWS}, timeout: 1m, retries: { attempts: 2, perTryTimeout: 0.5s, retryOn: "gateway-error,connect-failure" } }`,
      ),
    ]);
    expect(at(POLICY)).toEqual({
      timeout: "500ms",
      deadline: "60s",
      retry: {
        maxAttempts: 3,
        initialBackoff: "25ms",
        maxBackoff: "250ms",
        jitter: "0%..100%",
        retryOn: ["rejected", "timeout", "disconnected"],
      },
    });
    // The application's own three attempts would multiply those of the mesh.
    expect(at("assumptions")).toMatchObject({
      [`${POLICY}.timeout`]: { value: "500ms" },
      [`${POLICY}.retry.maxAttempts`]: { value: 3, alternative: 9 },
    });
  });

  it("leaves the attempts unknown if it has only a timeout", async () => {
    const { at } = await imported([CALM, routes(`{ ${TO_REVIEWS}, timeout: 2s }`)]);
    expect(at(POLICY)).toEqual({ timeout: "2s", retry: { maxAttempts: 1 } });
    expect(Object.keys(at("assumptions") as object)).toContain(`${POLICY}.retry.maxAttempts`);
  });

  it("does not replace a timeout that the traces measured", async () => {
    const spans = traces(50, 1, (at, index) =>
      request(at, at, at + (index % 10 === 0 ? 298 : 20), index % 10 === 0 ? { error: "timeout" } : {}),
    );
    const { at, notes } = await imported([
      toOtlp(spans),
      routes(`{ ${TO_REVIEWS}, retries: { attempts: 0, perTryTimeout: 2s } }`),
    ]);
    expect(at(`${POLICY}.timeout`)).toBe("300ms");
    expect(notes).toContain(
      "the traces show other values for calls from web: the timeout setting of VirtualService reviews",
    );
  });

  it("does not apply a fault or a timeout that matches only some requests", async () => {
    const matched = `{ match: [{ headers: { end-user: { exact: u } } }], fault: { delay: { fixedDelay: 7s } }, timeout: 1s, ${TO_REVIEWS} }`;
    const { at, notes } = await imported([CALM, routes(`${matched}, { ${TO_REVIEWS} }`)]);
    expect(at(POLICY)).toEqual({ timeout: "30s" });
    expect(notes).toContain("the routes with `match` of VirtualService reviews");
  });

  it("assumes the values of a fallback route if an earlier route has others", async () => {
    const first = `{ match: [{ uri: { prefix: /item } }], timeout: 10s, retries: { attempts: 0 }, ${TO_REVIEWS} }`;
    const { at } = await imported([
      CALM,
      routes(`${first}, { timeout: 1s, retries: { attempts: 5 }, ${TO_REVIEWS} }`),
    ]);
    expect(at("assumptions")).toMatchObject({
      [`${POLICY}.deadline`]: { value: "1s", alternative: "10s" },
      [`${POLICY}.retry.maxAttempts`]: { value: 6, alternative: 1 },
    });
  });

  it("uses a route whose prefix matches every request, and not the one after it", async () => {
    const first = `{ match: [{ uri: { prefix: / } }], timeout: 1m30s, ${TO_REVIEWS} }`;
    const { at, notes } = await imported([CALM, routes(`${first}, { timeout: 1s, ${TO_REVIEWS} }`)]);
    expect(at(`${POLICY}.timeout`)).toBe("90s");
    expect(notes).toContain("the later routes of VirtualService reviews");
  });
});

it("lists the objects that it does not use", async () => {
  const others =
    "apiVersion: v1\nkind: Service\nmetadata: { name: web }\n---\napiVersion: apps/v1\nkind: Deployment\nmetadata: { name: cart }\n";
  const { notes } = await imported([CALM, others]);
  expect(notes).toMatch(
    /no service in the traces has their name: Deployment cart.\n.*their kinds are not read: Service web/,
  );
});

it.each([
  ["apiVersion: v1\nkind: [Deployment\nspec: 1\n", /^file2:\d:\d: this manifest is not valid YAML/],
  ["apiVersion: v1\nspec:\n  replicas: {{ .Values.replicas }}\n", /^file2:3:1: .*helm template/],
])("rejects %j with its location", async (text, expected) => {
  const result = await tryImport([CALM, text]);
  expect(!result.ok && formatInputError(result.error[0]!)).toMatch(expected);
});

it.each([
  ["[public]", "30s"],
  ["[public, mesh]", "600ms"],
])(
  "applies a route with the gateways %s to calls between services only in the mesh",
  async (gateways, timeout) => {
    const manifest = routes(`{ ${TO_REVIEWS}, retries: { attempts: 4, perTryTimeout: 600ms } }`);
    const { at } = await imported([CALM, manifest.replace("hosts:", `gateways: ${gateways}, hosts:`)]);
    expect(at(`${POLICY}.timeout`)).toBe(timeout);
  },
);

describe("a manifest that contradicts the traces", () => {
  /** Two requests succeed in their third attempt. A successful attempt takes 20 ms. */
  const retried = toOtlp(
    traces(50, 1, (at, index) => {
      const attempts = (index % 25 === 0 ? [0, 30, 60] : [60]).map((ms) =>
        call(
          "web",
          { service: "reviews.shop", from: at + ms, to: at + ms + (ms < 60 ? 5 : 18) },
          ms < 60 ? { error: "" } : {},
        ),
      );
      return { service: "web", from: at - 1, to: at + 80, children: attempts };
    }),
  );

  it("is not one whose timeout limits each of the application's attempts", async () => {
    const { at } = await imported([retried, routes(`{ ${TO_REVIEWS}, timeout: 50ms }`)]);
    expect([at(`${POLICY}.timeout`), at(`${POLICY}.deadline`)]).toEqual(["50ms", undefined]);
    const both = routes(`{ ${TO_REVIEWS}, timeout: 1s, retries: { attempts: 2 } }`);
    expect((await imported([retried, both])).text).toContain("deadline: 1s # assumed");
  });

  it.each([
    ["retries: { attempts: 2, perTryTimeout: 10ms }", "timeout", "30s", "later responses"],
    ["timeout: 50ms, retries: { attempts: 2 }", "deadline", undefined, "later responses"],
    ["retries: { attempts: 1, retryOn: 5xx }", "retry.maxAttempts", 3, "more attempts"],
    ["retries: { attempts: 4, retryOn: '504' }", "retry.maxAttempts", 3, "retries of other failures"],
  ])("with `%s` is ignored", async (route, key, value, conflict) => {
    const { at, notes } = await imported([retried, routes(`{ ${TO_REVIEWS}, ${route} }`)]);
    expect(at(`${POLICY}.${key}`)).toBe(value);
    expect(notes).toContain(`the traces show ${conflict} for calls from web`);
  });

  it("with a longer timeout than that of the abandoned calls is ignored", async () => {
    const spans = traces(100, 1, (at, index) =>
      index % 10 === 0 ? request(at, at, at + 200 + index, { error: "timeout" }) : request(at, at, at + 20),
    );
    const route = routes(`{ ${TO_REVIEWS}, retries: { attempts: 0, perTryTimeout: 2s } }`);
    const { text, notes } = await imported([toOtlp(spans), route]);
    expect(text).not.toMatch(/timeout: .* # measured/);
    expect(notes).toContain("the traces show earlier timeouts");
  });

  it.each([1, 4])("gives only an assumed replica count if the traces show %i", async (count) => {
    const spans = traces(200, 5, (at, index) => ({
      service: "reviews",
      from: at,
      to: at + 20,
      instance: `pod${index % count}`,
    }));
    const { text, notes } = await imported([toOtlp(spans), deployment("reviews", "replicas: 2")]);
    expect(text).toContain("replicas: 2 # assumed");
    expect(text).toContain(`replicas: { value: 2, alternative: ${count} }`);
    expect(notes).toContain("but Deployment reviews has 2");
  });
});

it("does not apply a route for another host to calls inside the mesh", async () => {
  const route = routes(`{ timeout: 2s, ${TO_REVIEWS} }`).replace("[reviews]", "[legacy.example.com]");
  const { at, notes } = await imported([CALM, route]);
  expect([at(`${POLICY}.deadline`), notes]).toEqual([undefined, expect.stringContaining("their `hosts`")]);
});

it("takes a probe from a later version if the first has none", async () => {
  const versions =
    deployment("reviews-v1", "replicas: 1") +
    deployment("reviews-v2", "replicas: 1", "readinessProbe: { periodSeconds: 3 }");
  expect((await imported([CALM, versions])).at("services.reviews-shop.readinessProbe.interval")).toBe("3s");
});

it("gives an autoscaler with an empty list of metrics the default target, and says that it ignores a tolerance", async () => {
  const autoscaler = autoscalerOf("reviews", 1, 4).replace(
    "minReplicas",
    "metrics: [], behavior: { scaleUp: { tolerance: 0.05 } }, minReplicas",
  );
  const workload = deployment("reviews", "replicas: 1", "resources: { requests: { cpu: 1 } }");
  const { at, notes } = await imported([CALM, workload + autoscaler]);
  expect(at("services.reviews-shop.autoscale.target")).toBe("80%");
  expect(notes).toContain("the tolerance");
});

it.each([
  ["reviews.example.com", false],
  ["reviews.staging.svc.cluster.local", false],
  ["reviews.shop", true],
  ["reviews", true],
])("applies a route to the host %s only if that is the traced service", async (host, isApplied) => {
  const route = routes(`{ timeout: 9s, route: [{ destination: { host: ${host} } }] }`);
  const { at } = await imported([CALM, route.replace("hosts: [reviews]", `hosts: [${host}]`)]);
  expect(at(`${POLICY}.timeout`)).toBe(isApplied ? "9s" : "30s");
});

it.each([
  ["[other]", "assumed"],
  ["['*']", "measured"],
])("marks a route with exportTo: %s as %s", async (exportTo, basis) => {
  const manifest = routes(`{ ${TO_REVIEWS}, timeout: 1s }`).replace(
    "hosts:",
    `exportTo: ${exportTo}, hosts:`,
  );
  expect((await imported([CALM, manifest])).text).toContain(`timeout: 1s # ${basis}`);
});

it("gives an autoscaler the CPU requests of all containers in a pod", async () => {
  const manifest = deployment("reviews", "replicas: 2", "resources: { requests: { cpu: 200m } }");
  const { at } = await imported([CALM, manifest + autoscalerOf("reviews", 1, 4)]);
  expect(at("services.reviews-shop.autoscale.cpuRequest")).toBe(0.3);
});

it("retries timeouts only as an assumption, and not if the route that retries the errors excludes them", async () => {
  const failing = toOtlp(
    traces(50, 1, (at, index) => {
      const attempts = (index % 5 === 0 ? [0, 30, 60] : [60]).map((ms) =>
        call(
          "web",
          { service: "reviews.shop", from: at + ms, to: at + ms + 5 },
          index % 5 ? {} : { error: "" },
        ),
      );
      return { service: "web", from: at - 1, to: at + 80, children: attempts };
    }),
  );
  expect((await imported([failing])).at("assumptions")).toHaveProperty([`${POLICY}.retry.retryOn`]);
  const route = routes(`{ ${TO_REVIEWS}, retries: { attempts: 2, retryOn: '503', perTryTimeout: 1s } }`);
  const { at } = await imported([failing, route]);
  expect(at("assumptions")).toHaveProperty([`${POLICY}.retry.retryOn`]);
  expect(at(`${POLICY}.retry`)).toMatchObject({
    maxAttempts: 3,
    maxBackoff: "250ms",
    retryOn: ["error", "rejected"],
  });
});

it("says that two routes cover the same calls", async () => {
  const route = (name: string, timeout: string): string =>
    routes(`{ ${TO_REVIEWS}, timeout: ${timeout} }`).replace("name: reviews", `name: ${name}`);
  const { at, notes } = await imported([CALM, route("a", "1s"), route("b", "2s")]);
  expect(at(`${POLICY}.timeout`)).toBe("1s");
  expect(notes).toMatch(/because VirtualService a also covers the calls from web .*: VirtualService b/);
});

it.each([
  ["retries: { attempts: 3, retryOn: 5xx }", "retry.maxAttempts", 1, "errors with fewer attempts"],
  ["retries: { attempts: 1, retryOn: '503', perTryTimeout: 100ms }", "timeout", "30s", "later responses"],
  ["timeout: 100ms, retries: { attempts: 1 }", "deadline", undefined, "later responses"],
])("ignores `%s` if slow errors were not retried", async (route, key, value, conflict) => {
  const spans = traces(100, 1, (at, index) =>
    index % 10 === 0
      ? {
          ...request(at, at, at + 400),
          children: [call("web", { service: "reviews.shop", from: at, to: at + 300 + index, error: "" })],
        }
      : request(at, at, at + 20),
  );
  const { at, notes } = await imported([toOtlp(spans), routes(`{ ${TO_REVIEWS}, ${route} }`)]);
  expect(at(`${POLICY}.${key}`)).toBe(value);
  expect(notes).toContain(`the traces show ${conflict}`);
  expect(at("assumptions")).toHaveProperty(
    [`${POLICY}.retry.maxAttempts`, "alternative"],
    value === 1 ? 3 : 1,
  );
});
