import { describe, expect, it } from "vitest";
import { InvalidInputError } from "../../src/base/index.ts";
import { REPORT_FORMATS, toHtml, type Report } from "../../src/reports/index.ts";
import { loadPrograms } from "../../src/scenario/index.ts";
import { reportOf } from "./report-of.ts";

await loadPrograms();

const sourceOf = (body: string) => ({ file: "design.yaml", text: `lightcone: 2\n${body}`, set: [] });

function textOf({ markdown }: Report): string {
  return markdown.replaceAll(/^\[run-.*\n/gm, "").replaceAll(/\[((?:\\.|[^[\]\\])*)\]\[run-\d+\]/g, "$1");
}

const SERVICE = `
services:
  api: { concurrency: 4, serviceTime: constant(1ms) }
clients:
  users: { calls: api, rate: 10/s, policy: { timeout: 50ms } }
run: { until: 3s }
`;

describe("the design document", () => {
  it("separates what held from what was violated, and lists the faults", async () => {
    // A follower that is cut off cannot know the write, so its read is stale with every seed.
    const text = textOf(
      await reportOf(
        "design",
        sourceOf(`
title: Stale follower
cluster: { program: raft, nodes: 3, options: { initialLeader: n1, reads: local, electionTimeout: 10s..20s } }
workload:
  clients: 2
  overrides: { c1: { target: n1 }, c2: { target: n2 } }
  script:
    - { at: 1s, client: c1, write: [x, 1] }
    - { at: 2s, client: c2, read: x }
faults: [{ at: 500ms, cut: [n1, n2] }]
checks: [linearizable, read-your-writes]
claims:
  - { description: "Both operations succeed.", expect: "metric(operations-ok) == 2" }
  - { description: "Three do.", expect: "metric(operations-ok) == 3" }
run: { until: 3s }`),
      ),
    );
    expect(text).toContain("| `linearizable` | **Violated in 5 of 5 runs** |");
    expect(text).toContain("| `read-your-writes` | Held in 5 of 5 runs |");
    expect(text).toMatch(/^\| Both operations succeed.* \| Held in 5 of 5 runs/m);
    expect(text).toMatch(/^\| Three do.* \| \*\*Violated in 5 of 5 runs/m);
    expect(text).toMatch(/^\| 500 ms \| cut n1/m);
    expect(text.match(/^```mermaid\n\w+/gm)).toEqual([
      "```mermaid\nC4Container",
      "```mermaid\nsequenceDiagram",
    ]);
  });

  it("says that a result may be vacuous if no request succeeded", async () => {
    const text = textOf(
      await reportOf(
        "design",
        sourceOf(`
title: All down
cluster: { program: raft, nodes: 3 }
workload: { clients: 1, script: [{ at: 1s, client: c1, write: [x, 1] }] }
faults: [{ at: 0s, crash: all }]
checks: [raft/log-matching]
claims: [{ description: "Logs match.", expect: "check(raft/log-matching) == valid" }]
run: { until: 3s }`),
      ),
    );
    expect(
      text.match(/\| Held without any successful request in 5 of 5 runs \| .* may be vacuous/g),
    ).toHaveLength(2);
    expect(text).not.toContain("Held in");
  });

  it("says what was not tested, and has a section for each of its parts", async () => {
    const text = textOf(await reportOf("design", sourceOf(`title: Plain${SERVICE}`)));
    expect(text).toContain("No guarantee was tested.");
    expect(text).toContain("No fault is injected in the run");
    expect(text).not.toContain("Assumed settings");
    for (const { label } of REPORT_FORMATS.filter(({ isPartOfDesign }) => isPartOfDesign))
      expect(text).toMatch(new RegExp(`^## ${label}\\n\\n(?!## )`, "m"));
  });

  it("names the design that each part describes, and the faults of a study", async () => {
    const study = `study:
  candidates: { today: { services.api.replicas: 1 }, larger: { services.api.concurrency: 8 } }
  scenarios: { calm: {}, hiccup: { faults: [{ at: 1s, pause: api, for: 1ms }] } }
  require: metric(availability) > 99%
  decision: larger
  seeds: 2`;
    const slow = SERVICE.replace("(1ms)", "(400ms)").replace("10/s", "2/s").replace("50ms", "5s");
    const text = textOf(await reportOf("design", sourceOf(`title: Studied${slow}${study}`)));
    for (const subject of ["this document", "This plan", "This report"])
      expect(text).toContain(`${subject} describes the chosen design, "larger", without`);
    // 2 requests per second hold 0.8 of 8 slots.
    expect(text).toContain("| api (concurrency) | 10% | 20 req/s |");
    // The study still compares all candidates.
    expect(text).toMatch(/^\| today \|/m);
    expect(text).toContain('The study tries faults in "hiccup".');
    expect(text).not.toContain("No fault is injected");
    expect(text.match(/^#+ (Trade-off study|Results)$/gm)).toEqual(["## Trade-off study", "### Results"]);
  });

  it("rejects an invalid option instead of leaving its section out", async () => {
    await expect(reportOf("design", sourceOf(`title: Plain${SERVICE}`), { growth: "fast" })).rejects.toThrow(
      InvalidInputError,
    );
  });
});

it("repeats the assumptions that are still open", async () => {
  const body = `title: Imported${SERVICE}
assumptions:
  services.api.concurrency: { value: 4, alternative: 8, effect: the capacity doubles }
  clients.users.policy.timeout: { value: 1s, alternative: 2s }`;
  const text = textOf(await reportOf("postmortem", sourceOf(body)));
  expect(text).toContain("| `services.api.concurrency` | `4` | `8` | the capacity doubles |");
  expect(text).not.toContain("clients.users.policy.timeout");
});

it.each(["capacity", "slo", "design"])("the %s report rejects an invalid study", async (format) => {
  const study = "study: { candidates: { a: { services.api.replica: 2 } }, minimize: latency mean }";
  await expect(reportOf(format, sourceOf(`title: Typo${SERVICE}${study}`))).rejects.toMatchObject({
    errors: [{ file: "design.yaml", line: 8, column: 29, nearest: "services.api.replicas" }],
  });
});

describe("HTML", () => {
  const tagsOf = (html: string): string[] => [...new Set(html.match(/(?<=<)[a-z]\w*/gi))].sort();
  const attack =
    "</title><script>x()</script> <code><img src=x onerror=x()> `<i>` [a](javascript:x()) ![b](https://evil.test/b.png) <https://evil.test> https://evil.test | `a|<u>` ``<s>` \\`<q>` &lt;";
  const withTexts = (text: string) =>
    sourceOf(`title: ${JSON.stringify(text)}${SERVICE}
faults: [{ at: 1s, crash: api, for: 1s, label: ${JSON.stringify(text.slice(0, 36))} }]
claims: [{ description: ${JSON.stringify(text)}, expect: "metric(operations-ok) > 0" }]
assumptions:
  services.api.concurrency: { value: 4, alternative: ${JSON.stringify(text)}, effect: ${JSON.stringify(text)} }`);

  it.each(["design", "postmortem"])(
    "of a %s is self-contained, and a scenario adds no markup to it",
    async (format) => {
      const report = await reportOf(format, withTexts(attack));
      const html = toHtml(report);
      expect(tagsOf(html)).toEqual(tagsOf(toHtml(await reportOf(format, withTexts("Harmless")))));
      const urls = Array.from(html.matchAll(/ (?:src|href)="(.*?)"/g), ([, url]) => url!);
      expect(
        urls.filter((url) => !/^(data:image\/svg\+xml,|https:\/\/example\.com\/app\/#)/.test(url)),
      ).toEqual([]);
      expect(html.match(/<img /g)).toHaveLength(report.figures.length + report.diagrams.length);
      expect(html).toContain("&lt;script&gt;x()&lt;/script&gt;");
      expect(html).not.toContain("C4Container");
    },
  );

  it("shows the markup of an edited report as text", () => {
    const markdown = `<script>x()</script>\n\n${attack}\n\n\`\`\`"><b>\n<b>\n\`\`\``;
    const html = toHtml({ title: "Edited", markdown, figures: [], diagrams: [], isIncomplete: false });
    expect(tagsOf(html.slice(html.indexOf("<main>")))).toEqual(["code", "main", "p", "pre"]);
  });
});
