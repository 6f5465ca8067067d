import * as z from "zod";

type Variants = Readonly<Record<string, z.ZodObject>>;

/**
 * Returns a schema for a union of maps that are discriminated by which key is present. For example,
 * `{ at: 2s, crash: n1 }` is the variant `crash`.
 *
 * A plain union reports the errors of every variant. This one selects the intended variant and reports only its errors.
 * The variants are stored in the schema's metadata as `variants`, for JSON Schema generation.
 *
 * @param noun - The name of such a map in error messages, in the singular.
 */
export function keyedUnion<V extends Variants>(
  noun: string,
  variants: V,
): z.ZodType<z.output<V[keyof V]>, z.input<V[keyof V]>> {
  const names = Object.keys(variants);
  const input = z.unknown() as unknown as z.ZodType<z.input<V[keyof V]>, z.input<V[keyof V]>>;
  return input
    .transform((raw: unknown, context): z.output<V[keyof V]> => {
      const chosen = chooseVariant(noun, variants, raw);
      if ("problem" in chosen) {
        const params = { found: describe(raw), accepted: names };
        context.addIssue({ code: "custom", message: chosen.problem, path: chosen.path, params });
        return z.NEVER;
      }
      const parsed = chosen.variant.safeParse(raw);
      if (parsed.success) return parsed.data as z.output<V[keyof V]>;
      for (const issue of parsed.error.issues) context.issues.push({ ...issue, input: raw } as never);
      return z.NEVER;
    })
    .meta({ variants });
}

type Chosen = { readonly variant: z.ZodObject } | { readonly problem: string; readonly path: string[] };

function chooseVariant(noun: string, variants: Variants, raw: unknown): Chosen {
  if (typeof raw !== "object" || raw === null || Array.isArray(raw)) {
    return { problem: `${noun} must be a map with one of these keys`, path: [] };
  }
  const present = Object.keys(raw).filter((key) => Object.hasOwn(variants, key));
  if (present.length === 1) return { variant: variants[present[0]!]! };
  if (present.length > 1) {
    return {
      problem: `${noun} must have either "${present[0]}" or "${present[1]}", not both`,
      path: [present[1]!],
    };
  }
  const shared = commonKeys(variants);
  const unknownKey = Object.keys(raw).find((key) => !shared.has(key));
  return unknownKey === undefined
    ? { problem: `${noun} needs one of these keys`, path: [] }
    : { problem: `unknown key "${unknownKey}"`, path: [unknownKey] };
}

/** Returns the keys that every variant has. */
function commonKeys(variants: Variants): Set<string> {
  const keySets = Object.values(variants).map((variant) => Object.keys(variant.shape));
  return new Set(keySets[0]!.filter((key) => keySets.every((keys) => keys.includes(key))));
}

function describe(raw: unknown): string {
  const text = JSON.stringify(raw) ?? "nothing";
  return text.length > 60 ? `${text.slice(0, 59)}…` : text;
}
