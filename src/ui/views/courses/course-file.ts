import { parse, stringify } from "yaml";
import * as z from "zod";
import { err, hashValue, ok, type Result } from "../../../base/index.ts";
import { pack, unpack } from "../../run/link/pack.ts";
import type { Course } from "./courses.ts";

const textSchema = z.string().trim().min(1).max(1_000);

const courseSchema = z.strictObject({
  "lightcone-path": z.literal(1),
  title: textSchema,
  says: textSchema.optional(),
  steps: z
    .array(
      z.strictObject({
        lesson: z.string().min(1).max(20_000),
        title: textSchema.optional(),
        because: textSchema.optional(),
      }),
    )
    .min(1)
    .max(200),
});

/** Serializes a course in the YAML format of the files in `courses/`. */
export function serializeCourse({ title, says, steps }: Omit<Course, "name">): string {
  return stringify({ "lightcone-path": 1, title, ...(says === undefined ? {} : { says }), steps });
}

/** Parses a course file. On failure, returns a message with the error and its location. */
export function parseCourseFile(text: string): Result<Course, string> {
  let data: unknown;
  try {
    data = parse(text);
  } catch (error) {
    return err((error as Error).message.split("\n")[0]!.replace(/:$/, ""));
  }
  const read = courseSchema.safeParse(data);
  if (!read.success) {
    const [{ path, message }] = read.error.issues as [z.core.$ZodIssue];
    return err(`${path.length === 0 ? "the course" : path.join(".")}: ${message}`);
  }
  const { title, says, steps } = read.data;
  const name = `own-${hashValue({ title, steps }).slice(0, 8)}`;
  return ok({ name, title, ...(says === undefined ? {} : { says }), steps });
}

/** Returns a URL fragment that embeds the whole course, so it opens in any deployment of the web app. */
export const courseHash = async (path: Omit<Course, "name">): Promise<string> =>
  `#/path/${await pack(serializeCourse(path))}`;

export async function unpackCourse(packed: string): Promise<Result<Course, string>> {
  const text = await unpack(packed);
  return text.ok ? parseCourseFile(text.value) : text;
}
