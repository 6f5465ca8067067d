import { describe, expect, it } from "vitest";
import * as z from "zod";
import { clone } from "../../src/base/index.ts";
import { protocols } from "../../src/protocols/index.ts";
import { runCluster } from "./cluster-of.ts";
import { programs } from "../../src/scenario/index.ts";

// These tests run automatically for every registered protocol.

describe.each(Object.keys(protocols))("%s", (name) => {
  const { program, options, problems } = programs[name]!;
  // It has one node and cannot run without its store. backup.test.ts runs it and checks its checkpoints.
  const isRepository = name === "backup";

  it("is registered under its name, and all its options have defaults", () => {
    expect(program.name).toBe(name);
    expect(problems(options.parse({}), isRepository ? ["n1"] : ["n1", "n2", "n3"])).toEqual([]);
  });

  it("rejects an unknown option", () => {
    expect(options.safeParse({ unheardOf: 1 }).success).toBe(false);
  });

  it("has a JSON Schema in which every option is described", () => {
    const schema = z.toJSONSchema(options, { io: "input" });
    for (const [option, { description }] of Object.entries(schema.properties ?? {}) as [
      string,
      z.core.JSONSchema.BaseSchema,
    ][])
      expect(description, option).toBeTypeOf("string");
    expect(schema.required).toBeUndefined();
  });

  it.skipIf(isRepository)(
    "runs, keeps its state as plain data, and describes a cloned state identically",
    () => {
      const cluster = runCluster(name, {}, 3, 1_000_000);
      expect(cluster.events).toBeGreaterThanOrEqual(3);
      expect(cluster.violations).toEqual([]);
      expect(() => cluster.checkpoint()).not.toThrow();
      for (const node of cluster.nodes) {
        const shown = program.display.describe(node.state, (id) => cluster.nameOf(id), cluster.nowUs);
        expect(shown.rows.length).toBeGreaterThan(0);
        expect(
          program.display.describe(clone(node.state), (id) => cluster.nameOf(id), cluster.nowUs),
        ).toEqual(shown);
      }
    },
  );

  it("gives each invariant a description and a source", () => {
    for (const { name: invariant, description, source } of program.safety?.invariants ?? []) {
      expect(invariant).toMatch(/^[a-z-]+$/);
      expect(description, invariant).toMatch(/^[A-Z].*\.$/);
      expect(source, invariant).not.toBe("");
    }
  });
});
