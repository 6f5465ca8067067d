import { renderToStaticMarkup } from "react-dom/server";
import { expect, test } from "vitest";
import { renderValueButton } from "../../../../src/ui/views/lesson/lesson-body.tsx";

test("renders a button for a value that only one parameter has, pressed if it is the current value", () => {
  const params = [
    { name: "reads", path: "a", value: "log", choices: ["log", "local"] },
    { name: "prevote", path: "b", value: "true", choices: ["true", "false"] },
    { name: "quorum", path: "c", value: "true", choices: ["true", "false"] },
    { name: "loss", path: "d", value: "0", range: ["0", "1"] as const },
  ];
  const html = (value: string): string => renderToStaticMarkup(renderValueButton(params, value));
  expect(html("local")).toMatch(/<button[^>]*title="Try it: reads is local"[^>]*aria-pressed="false"/);
  expect(html("log")).toContain('aria-pressed="true"');
  expect(html("true")).toBe("");
  expect(html("0")).toBe("");
});
