import { gzipSync } from "node:zlib";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { formatInputError } from "../../../src/base/index.ts";
import {
  call,
  describeSystem,
  imported,
  importedSpans,
  toOtlp,
  traces,
  tryImport,
  type Span,
} from "./recording.ts";

const US = 1_700_000_000_000_137;
/** The same request in each format: `web` works for 10 ms, and calls `db`, which is 1 ms away and works for 20 ms. */
const SPANS = [
  { id: "a1", parent: undefined, service: "web", name: "GET /home", kind: "server", from: 0, length: 32 },
  { id: "b2", parent: "a1", service: "web", name: "GET", kind: "client", from: 10, length: 22 },
  { id: "c3", parent: "b2", service: "db", name: "query", kind: "server", from: 11, length: 20 },
].map((span) => ({ ...span, startUs: US + 1_000 * span.from, us: 1_000 * span.length }));

const otlpGroups = (kindOf: (kind: string) => unknown, key: string) =>
  SPANS.map(({ id, parent, service, name, kind, startUs, us }) => ({
    [key]: [
      {
        spans: [
          {
            traceId: "f0",
            spanId: id,
            parentSpanId: parent,
            name,
            kind: kindOf(kind),
            startTimeUnixNano: `${startUs}000`,
            endTimeUnixNano: `${startUs + us}000`,
          },
        ],
      },
    ],
    resource: { attributes: [{ key: "service.name", value: { stringValue: service } }] },
  }));
const jaegerTrace = {
  traceID: "f0",
  spans: SPANS.map(({ id, parent, service, name, kind, startUs, us }) => ({
    traceID: "f0",
    spanID: id,
    operationName: name,
    references: parent === undefined ? [] : [{ refType: "CHILD_OF", traceID: "f0", spanID: parent }],
    startTime: startUs,
    duration: us,
    tags: [{ key: "span.kind", type: "string", value: kind }],
    processID: service,
  })),
  processes: { web: { serviceName: "web" }, db: { serviceName: "db" } },
};
const zipkinSpans = SPANS.map(({ id, parent, service, name, kind, startUs, us }) => ({
  traceId: "f0",
  id,
  parentId: parent,
  name,
  kind: kind.toUpperCase(),
  timestamp: startUs,
  duration: us,
  localEndpoint: { serviceName: service },
}));
const numericKind = (kind: string): number => (kind === "server" ? 2 : 3);

const FILES = {
  OTLP: JSON.stringify({ resourceSpans: otlpGroups(numericKind, "scopeSpans") }, undefined, 2),
  "OTLP lines": otlpGroups(numericKind, "scopeSpans")
    .map((group) => JSON.stringify({ resourceSpans: [group] }))
    .join("\r\n"),
  Tempo: JSON.stringify({
    batches: otlpGroups((kind) => `SPAN_KIND_${kind.toUpperCase()}`, "instrumentationLibrarySpans"),
  }),
  "Tempo's version 2 API": JSON.stringify({
    trace: { resourceSpans: otlpGroups(numericKind, "scopeSpans") },
  }),
  Jaeger: JSON.stringify({ data: [jaegerTrace], errors: null }),
  "Jaeger with one trace as `data`": JSON.stringify({ data: jaegerTrace }),
  "a bare Jaeger trace": `\ufeff${JSON.stringify(jaegerTrace)}`,
  Zipkin: JSON.stringify(zipkinSpans, undefined, 1),
  "a list of Zipkin traces": JSON.stringify([zipkinSpans]),
  "Zipkin with a shared ID": JSON.stringify([
    { ...zipkinSpans[2], id: "b2", parentId: "a1", shared: true },
    ...zipkinSpans.slice(0, 2),
  ]),
};

describe("formats", () => {
  it.each(Object.entries(FILES))("reads %s, plain or gzipped, in chunks of any size", async (_, text) => {
    for (const [content, chunkBytes] of [
      [text, 1],
      [text, 7],
      [gzipSync(text), 1],
      [gzipSync(text), 1 << 16],
    ] as const) {
      const { at, notes } = await imported([content], { chunkBytes });
      expect(at("services.web.endpoints")).toEqual({ "get-home": [{ serviceTime: "10ms" }, "db"] });
      expect(at("services.db.endpoints")).toEqual({ query: { serviceTime: "20ms" } });
      expect(at("network.links")).toEqual([{ between: ["web", "db"], latency: "1ms" }]);
      expect(notes).toMatch(/^The endpoints of web are named after URL paths.*$/);
    }
  });

  it.each([
    [{ error: "" }, "100%"],
    [{ "otel.status_code": "ERROR" }, "100%"],
    [{ error: "false" }, undefined],
  ])("reads the Zipkin tags %j as an error rate of %s", async (tags, errorRate) => {
    const { at } = await imported([JSON.stringify([{ ...zipkinSpans[0], tags }])]);
    expect(at("services.web.endpoints.get-home.errorRate")).toBe(errorRate);
  });

  it("drops the spans that another file has with base64 IDs, or without leading zeros", async () => {
    const withIds = (text: string, write: (hex: string) => string): string =>
      text.replaceAll(
        /"(f0|a1|b2|c3)"/g,
        (_, id: string) => `"${write(id.padStart(id === "f0" ? 32 : 16, "0"))}"`,
      );
    const { notes } = await imported([
      withIds(FILES.OTLP, (hex) => hex.toUpperCase()),
      withIds(FILES.Tempo, (hex) => Buffer.from(hex, "hex").toString("base64")),
      FILES.Jaeger,
    ]);
    expect(notes).toContain("Dropped 6 spans with the ID of an earlier span.");
  });

  it("joins a trace whose spans are in several files", async () => {
    const { at } = await imported(FILES["OTLP lines"].split("\r\n").reverse());
    expect(at("services.web.endpoints.get-home[1]")).toBe("db");
  });
});

const request = (at: number, name = "GET /home"): Span => ({
  service: "web",
  name,
  from: at,
  to: at + 32,
  children: [call("web", { service: "db", name: "query", from: at + 11, to: at + 31 })],
});

describe("bad input", () => {
  it.each([
    "",
    "{}",
    "[1, 2]",
    "time,target,event\n1,n1,crash\n",
    '{"resourceSpans":[{"resource":{',
    "\0\u0001",
  ])("rejects %j, and lists the formats", async (text) => {
    const result = await tryImport([text]);
    expect(!result.ok && formatInputError(result.error[0]!)).toMatch(/^file1: found no spans[^]*Jaeger/);
  });

  it("says why no span is usable", async () => {
    const result = await tryImport([JSON.stringify([{ ...zipkinSpans[0], duration: undefined }])]);
    expect(!result.ok && result.error[0]!.problem).toContain(
      "1 span without an ID, a start time or a valid duration",
    );
  });

  it("imports a valid scenario or gives an error for a file that is cut anywhere", async () => {
    const cut = fc.tuple(
      fc.constantFrom(...Object.values(FILES)),
      fc.boolean(),
      fc.double({ min: 0, max: 0.95, noNaN: true }),
    );
    await fc.assert(
      fc.property(cut, async ([text, isGzip, fraction]) => {
        const bytes = isGzip ? gzipSync(text) : Buffer.from(text);
        const part = bytes.subarray(0, Math.floor(fraction * bytes.length));
        fc.pre(isGzip || !/\}\r?\n?$/.test(part.toString()) || text !== FILES["OTLP lines"]);
        const result = await tryImport([part]);
        expect(result.ok ? describeSystem(result.value).notes : result.error[0]!.problem).toMatch(
          /truncated|no spans|none of the spans/,
        );
      }),
      { numRuns: 300, seed: 1 },
    );
  });

  it("warns about a changed digit that only the gzip checksum reveals", async () => {
    const packed = gzipSync(toOtlp(traces(10, 1, (at) => request(at))), { level: 0 });
    packed[packed.indexOf("1700000") + 15]! ^= 1;
    const { notes } = await imported([Buffer.concat([packed, gzipSync("\n")])]);
    expect(notes).toContain("fails its checksum");
  });

  it.each([1, 7, 1 << 16])("reads all members of a gzip file in chunks of %i bytes", async (chunkBytes) => {
    const text = toOtlp(traces(200, 1, (at) => request(at)));
    const members = [gzipSync(text.slice(0, 1 << 16)), gzipSync(""), gzipSync(text.slice(1 << 16))];
    const { notes, system } = await imported([Buffer.concat(members)], { chunkBytes });
    expect(system.summary).toBe("Read 600 spans of 2 services.");
    expect(notes).not.toContain("gzip");
  });

  it("reads all spans of a gzip file that lacks only its checksum, and warns", async () => {
    const packed = gzipSync(toOtlp(traces(10, 1, (at) => request(at))));
    const { notes, system } = await imported([packed.subarray(0, -8)]);
    expect([system.summary, notes]).toEqual([
      "Read 30 spans of 2 services.",
      expect.stringContaining("truncated"),
    ]);
  });

  it("skips a damaged line, and reads the following ones", async () => {
    const lines = toOtlp(traces(10, 1, (at) => request(at))).split("\n");
    const { notes, system } = await imported([lines.with(5, lines[5]!.slice(0, 150)).join("\n")]);
    expect(notes).toContain("in 1 line, starting with line 6");
    expect(system.summary).toBe("Read 29 spans of 2 services.");
  });

  it("counts duplicates, orphans and cycles", async () => {
    const text = toOtlp([
      ...traces(10, 1, (at) => request(at)),
      { service: "db", name: "query", from: 5, to: 25, parent: "lost" },
      { service: "web", kind: "client", from: 5, to: 25, parent: "lost" },
      {
        service: "web",
        from: 5,
        to: 25,
        id: "x",
        parent: "y",
        children: [{ service: "web", from: 6, to: 7, id: "y" }],
      },
    ]);
    const { notes, at } = await imported([text, text.split("\n").slice(0, 3).join("\n")]);
    expect(notes).toContain(
      "Dropped 3 spans with the ID of an earlier span, 2 spans whose parents form a cycle and 1 span whose parent is missing.",
    );
    expect(notes).toContain("The traces lack the parent of 1 request");
    expect(Object.keys(at("clients") as object)).toEqual(["users"]);
  });

  it.each([-65, 500])("gives the same service times if a clock is off by %i ms", async (skew) => {
    const skewed = (at: number, hasClientSpan: boolean): Span => {
      const server = { service: "db", name: "query", from: at + 11 + skew, to: at + 31 + skew };
      return {
        ...request(at),
        children: [hasClientSpan ? call("web", server, { from: at + 10, to: at + 32 }) : server],
      };
    };
    const { at } = await importedSpans(traces(20, 1, (time) => skewed(time + 100, true)));
    expect(at("services.web.endpoints.get-home")).toEqual([{ serviceTime: "10ms" }, "db"]);
    const without = await importedSpans(traces(20, 1, (time) => skewed(time + 100, false)));
    expect(without.at("services.web.endpoints.get-home")).toEqual([
      { serviceTime: "6ms" },
      "db",
      { serviceTime: "6ms" },
    ]);
  });
});

describe("names", () => {
  it.each([
    ["numbers", (at: number) => `GET /orders/${at}/items`, "get-orders-id-items"],
    ["UUIDs", (at: number) => `GET /carts/3f2a${at}-9c1d-4e5f-8a7b-0123456789ab`, "get-carts-id"],
    [
      "user names",
      (at: number) => `GET /users/${"qwrtzpsdfg"[at % 10]}${"aeiouy"[Math.floor(at / 10)]}x`,
      "get-users-id",
    ],
    ["e-mail addresses", (at: number) => `GET /mail/u${"abcdef"[at % 6]}@example.com`, "get-mail-id"],
    ["query strings", (at: number) => `GET /search?q=secret${at}`, "get-search"],
    ["SQL statements", (at: number) => `SELECT name FROM people WHERE ssn = '${at}'`, "SELECT"],
  ])("removes %s from endpoints", async (_, nameOf, expected) => {
    const { at } = await importedSpans(traces(60, 1, (time, index) => request(time, nameOf(index))));
    expect(Object.keys(at("services.web.endpoints") as object)).toEqual([expected]);
  });

  it("removes keys and rare siblings of IDs from paths, but not from routes", async () => {
    const paths = ["/keys/sk_live_abcDEFghiJKL", "/users/17", "/users/bob.smith"];
    const spans = traces(12, 1, (time, index) => request(time, `GET ${paths[index % 3]}`));
    const { at } = await importedSpans(spans);
    expect(Object.keys(at("services.web.endpoints") as object).sort()).toEqual([
      "get-keys-id",
      "get-users-id",
    ]);
    const routed = await importedSpans(
      spans.map((span, index) => ({
        ...span,
        attributes: { "http.route": index % 2 === 0 ? "/v/users/{id}" : "/v/users/me" },
      })),
    );
    expect([Object.keys(routed.at("services.web.endpoints") as object).length, routed.notes]).toEqual([
      2,
      "",
    ]);
  });

  it("keeps IDs, addresses and payloads out of the scenario", async () => {
    const attributes = {
      "url.full": "http://10.1.2.3:81/secret-path?token=secret",
      "db.statement": "secret",
      "user.id": "secret",
    };
    const client: Span = { service: "web", kind: "client", name: "GET", from: 1, to: 2, attributes };
    const { text, notes } = await importedSpans([
      { ...request(0), id: "secret", instance: "secret", attributes, children: [client] },
    ]);
    expect(text + notes).not.toMatch(/secret|10\.1|10-1/);
  });

  it("gives every service a valid name of its own", async () => {
    const names = [
      "all",
      "leader",
      "a",
      "a1",
      "a.b",
      "a-b",
      "a b",
      "7up",
      "注文",
      "决定",
      "users",
      "x-controller",
      "x",
      "constructor",
      "__proto__",
      "true",
      "y".repeat(200),
    ];
    const children = names.map((service, at) =>
      call("web", { service, name: service, from: 2 + 4 * at, to: 3 + 4 * at }),
    );
    const { at } = await importedSpans([{ service: "web", from: 0, to: 100, children }]);
    expect(Object.keys(at("services") as object)).toHaveLength(1 + names.length);
  });
});

it("decodes a character that is split between chunks", async () => {
  const spans = toOtlp(traces(5, 1, (at) => ({ service: "café", from: at, to: at + 1 })));
  const { system } = await imported([spans], { chunkBytes: 1 });
  expect(system.services.map(({ label }) => label)).toEqual(["café"]);
});
