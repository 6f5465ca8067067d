import { parse, stringify } from "yaml";
import * as z from "zod";
import { err, hashValue, ok, type Result } from "../../../base/index.ts";
import { pack, unpack } from "../../run/link/pack.ts";
import type { LessonPath } from "./paths.ts";

const words = z.string().trim().min(1).max(1_000);

const shape = z.strictObject({
  "lightcone-path": z.literal(1),
  title: words,
  says: words.optional(),
  steps: z
    .array(
      z.strictObject({
        lesson: z.string().min(1).max(20_000),
        title: words.optional(),
        because: words.optional(),
      }),
    )
    .min(1)
    .max(200),
});

/** Serializes a course in the YAML format of the files in `courses/`. */
export function toFile({ title, says, steps }: Omit<LessonPath, "name">): string {
  return stringify({ "lightcone-path": 1, title, ...(says === undefined ? {} : { says }), steps });
}

/** Parses a course file. On failure, returns a message with the error and its location. */
export function fromFile(text: string): Result<LessonPath, string> {
  let data: unknown;
  try {
    data = parse(text);
  } catch (error) {
    return err((error as Error).message.split("\n")[0]!.replace(/:$/, ""));
  }
  const read = shape.safeParse(data);
  if (!read.success) {
    const [{ path, message }] = read.error.issues as [z.core.$ZodIssue];
    return err(`${path.length === 0 ? "the path" : path.join(".")}: ${message}`);
  }
  const { title, says, steps } = read.data;
  const name = `own-${hashValue({ title, steps }).slice(0, 8)}`;
  return ok({ name, title, ...(says === undefined ? {} : { says }), steps });
}

/** Returns a URL fragment that embeds the whole course, so it opens in any deployment of the web app. */
export const pathHash = async (path: Omit<LessonPath, "name">): Promise<string> =>
  `#/path/${await pack(toFile(path))}`;

export async function fromPacked(packed: string): Promise<Result<LessonPath, string>> {
  const text = await unpack(packed);
  return text.ok ? fromFile(text.value) : text;
}
