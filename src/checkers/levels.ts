import { err, ok, unknownName, type InputError, type Result } from "../base/index.ts";
import {
  OBJECT_LEVELS,
  TRANSACTION_LEVELS,
  type ConsistencyLevel,
  type Family,
} from "./consistency-levels.ts";

const ALL_LEVELS = [...OBJECT_LEVELS, ...TRANSACTION_LEVELS];

const FAMILY_LABELS: Readonly<Record<Family, string>> = {
  objects: "single operations",
  transactions: "transactions",
};

/** Returns the levels of a family, strongest first. */
export function levelsOf(family: Family): readonly ConsistencyLevel[] {
  return family === "objects" ? OBJECT_LEVELS : TRANSACTION_LEVELS;
}

/**
 * Parses a comma-separated list of level names and returns them strongest first. `all` selects the whole family. A name
 * outside the family produces an input error that lists the valid names. If `family` is undefined, names from either
 * family are accepted.
 */
export function parseLevelList(
  list: string | undefined,
  family: Family | undefined,
  location = { file: "--consistency", line: 0, column: 0 },
): Result<readonly string[], InputError[]> {
  const levels = family === undefined ? ALL_LEVELS : levelsOf(family);
  const accepted = Array.from(new Set(levels.map(({ name }) => name)));
  const wanted = Array.from(new Set((list ?? "all").split(",").map((name) => name.trim())));
  const unknown = wanted.filter((name) => name !== "all" && !accepted.includes(name));
  if (unknown.length === 0)
    return ok(accepted.filter((name) => wanted.includes("all") || wanted.includes(name)));
  const choices = [...accepted, "all"];
  return err(
    unknown.map((name) => {
      const other = ALL_LEVELS.find((level) => level.name === name);
      if (other === undefined || family === undefined) return unknownName(location, "level", name, choices);
      const problem = `the level "${name}" applies to ${FAMILY_LABELS[other.family]}, but this history has ${FAMILY_LABELS[family]}`;
      return { ...location, problem, found: name, accepted: choices };
    }),
  );
}
