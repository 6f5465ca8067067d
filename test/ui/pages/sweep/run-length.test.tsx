import { renderToStaticMarkup } from "react-dom/server";
import { expect, it } from "vitest";
import { RunLength } from "../../../../src/ui/pages/sweep/form/run-length.tsx";

it("states the run length unless it is varied", () => {
  const document = { untilUs: 15e6, params: [{ name: "length", path: "run.until", value: "15s" }] };
  const render = (name: string): string =>
    renderToStaticMarkup(<RunLength document={document} vary={[[name, "1, 2"]]} />);
  expect(render("cluster.nodes")).toContain("Covers runs of 15s");
  expect([render("length"), render("run.until")]).toEqual(["", ""]);
});
