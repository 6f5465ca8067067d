import { expect, it } from "vitest";
import { checkRun } from "./check-run.ts";
import { components, servicesOf, tryParse } from "./components.ts";
import type { Generated } from "./draw-scenario.ts";

const choices = components.flatMap((component) =>
  Object.entries(component.fields).flatMap(([key, { enum: values, type }]) =>
    key === "bug" || (values === undefined && type !== "boolean")
      ? []
      : [{ name: `${component.name}.${key}`, component, key, values: values ?? [true, false] }],
  ),
);

it.each(choices)(
  "$name either can differ between nodes or is rejected in nodeOptions",
  ({ component, key, values }) => {
    const failures = values.flatMap((value, index) => {
      const services = servicesOf([component], { [key]: value });
      const { program, options } = component;
      const kind = program.server?.workloads?.(options.parse({ [key]: value }))[0] ?? "key-value";
      const nodeOptions = { s01: { [key]: values[(index + 1) % values.length] } };
      const data: Generated = {
        lightcone: 2,
        title: "One node is configured differently",
        services: { ...services, s0: { ...services["s0"], nodeOptions } },
        clients: component.servesClients
          ? { app: { calls: "s0", kind, rate: "50/s", target: "random" } }
          : {},
        network: {},
        faults: [],
        run: { until: "1s" },
      };
      return tryParse(data) === undefined
        ? []
        : checkRun(data).failures.map((failure) => `${failure}\n${JSON.stringify(data)}`);
    });
    expect(failures).toEqual([]);
  },
);
