import { renderToStaticMarkup } from "react-dom/server";
import { expect, test } from "vitest";
import { chooseControls, renderValueButton } from "../../../../src/ui/views/lesson/try-step.tsx";

test("renders a button for a value that only one parameter has, pressed if it is the current value", () => {
  const params = [
    { name: "reads", path: "a", value: "log", choices: ["log", "local"] },
    { name: "prevote", path: "b", value: "true", choices: ["true", "false"] },
    { name: "quorum", path: "c", value: "true", choices: ["true", "false"] },
    { name: "loss", path: "d", value: "0", range: ["0", "1"] as const },
  ];
  const html = (value: string): string => renderToStaticMarkup(renderValueButton(params, value, () => {}));
  expect(html("local")).toMatch(/<button[^>]*title="Reads: local"[^>]*aria-pressed="false"/);
  expect(html("log")).toContain('aria-pressed="true"');
  expect(html("true")).toBe("");
  expect(html("0")).toBe("");
});

test("offers three plain parameters, and a button for each claim that they cannot produce", () => {
  const param = (name: string, ...choices: string[]) => ({
    name,
    path: `x.${name}`,
    value: choices[0]!,
    choices,
  });
  const params = [
    param("policy", "{}", '{"a":1}'),
    param("a", "1", "2"),
    param("b", "1", "2"),
    param("c", "1", "2"),
    param("d", "1", "2"),
  ];
  const thing = (name: string, value: string) => ({
    description: `${name} ${value}`,
    set: [[name, value] as const],
  });
  const thingsToTry = [
    thing("a", "2"),
    thing("x.b", "2"),
    thing("a", "3"),
    thing("d", "2"),
    thing("policy", '{"a":1}'),
  ];
  const { knobs, buttons } = chooseControls({ params, thingsToTry });
  expect(knobs.map(({ name }) => name)).toEqual(["a", "b", "c"]);
  expect(buttons).toEqual(thingsToTry.slice(2));
});
