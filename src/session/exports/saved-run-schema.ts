import * as z from "zod";
import { validateSeed } from "../../base/index.ts";

// The JSON schema of a saved run. Sizes are bounded because files and links are untrusted.

const name = z.string().max(1_000);
const document = z.string().max(2_000_000);
const count = z.int().nonnegative();
const seed = z.string().superRefine((text, context) => {
  const message = validateSeed(text);
  if (message !== undefined) context.addIssue({ code: "custom", message });
});
const timeUs = z.number().nonnegative();

const change = z.discriminatedUnion("do", [
  z.strictObject({ do: z.literal("inject"), atUs: timeUs, yaml: document }),
  z.strictObject({ do: z.literal("fault-text"), fault: count, yaml: document }),
  z.strictObject({ do: z.literal("fault-time"), fault: count, atUs: timeUs }),
  z.strictObject({ do: z.literal("fault-mute"), fault: count, muted: z.boolean() }),
  z.strictObject({ do: z.literal("fault-delete"), fault: count }),
  z.strictObject({ do: z.literal("set"), path: name, value: document }),
  z.strictObject({ do: z.literal("seed"), seed }),
  z.strictObject({ do: z.literal("text"), text: document, usesFileSeed: z.boolean().optional() }),
]);

const branch = z.strictObject({ name, parent: count, changes: z.array(change).max(10_000) });

/** Version 1 of the format. Parents precede their children. Index 0 is `main`, which is not in the list. */
export const savedRunSchema = z
  .strictObject({
    lightcone: z.literal("run"),
    version: z.literal(1),
    engine: name,
    file: name,
    text: document,
    seed,
    set: z.array(z.tuple([name, document])).max(1_000),
    branches: z.array(branch).max(10_000),
    shown: count,
    fingerprint: name.exactOptional(),
    /** Opaque view state owned by the web app. */
    page: z.unknown().optional(),
  })
  .superRefine(({ branches, shown }, context) => {
    branches.forEach(({ parent }, index) => {
      if (parent > index)
        context.addIssue({
          code: "custom",
          path: ["branches", index, "parent"],
          message: `the parent branch ${parent} must be listed before this branch`,
        });
    });
    if (shown > branches.length)
      context.addIssue({
        code: "custom",
        path: ["shown"],
        message: `"shown" is ${shown}, but must be at most ${branches.length}, the number of branches other than main`,
      });
  });
