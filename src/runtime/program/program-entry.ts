import type * as z from "zod";
import type { Message, Program } from "./program.ts";

/** A program as a registry lists it: what a node runs, and how a scenario's `options` are read. */
export interface ProgramEntry {
  readonly program: Program;
  /** Scenario text in, the program's options out. */
  readonly options: z.ZodType;
  /** Problems of options that have been read, given the replicas' names: a node that does not exist, … */
  readonly problems: (options: unknown, replicas: readonly string[]) => readonly OptionProblem[];
  /** Other systems that it calls, by the names in its options. */
  readonly calls: (options: unknown) => readonly SystemCall[];
  /**
   * True for services, which a document describes by their options alone: under `services` these stand beside the other keys instead
   * of under `options`, and the number of nodes is `replicas`. The schema is a strict object then.
   */
  readonly isFlat?: boolean;
}

/** An option that names another system. */
export interface SystemCall {
  /** Its place below the options. */
  readonly at: readonly (string | number)[];
  readonly system: string;
  /** The only kind of request that leads to this call. Default: all requests that the program accepts. */
  readonly only?: "reads" | "writes" | undefined;
  /** The fraction of those requests that make the call. Default: 1. */
  readonly share?: number | undefined;
  /** True if a call that fails is repeated without limit. */
  readonly retriesForever?: boolean;
  /** The relative share of each of its nodes, by name, if they differ. Default for a node: 1. */
  readonly weights?: Readonly<Record<string, number>> | undefined;
  /** How a balancer selects among its nodes: from those that pass health checks, from fixed shards, or from all. */
  readonly membership?: "checked" | "sharded" | "static";
  /** Set if an option other than `policy` limits the number of these calls in flight. */
  readonly concurrency?: { readonly option: string; readonly bound?: InFlightBound | undefined } | undefined;
  /** The position of the call's policy below the options, if it has one. */
  readonly policyAt?: readonly (string | number)[];
  /** The `CallPolicy` at that position, with its defaults. */
  readonly policy?: unknown;
  /** Programs that understand its messages, by name; all that answer clients unless given. */
  readonly programs?: readonly string[];
  /** Problems of options that speak of its nodes, given their names. */
  readonly problems?: (nodes: readonly string[]) => readonly OptionProblem[];
  /** Remarks on what is valid and hardly meant, given their names and the shortest time in which they can answer, µs. */
  readonly warnings?: (nodes: readonly string[], answerUs: number) => readonly string[];
}

/** A caller has at most `limit` requests in flight at each node that it calls, not counting those older than `timeoutUs`. */
export interface InFlightBound {
  readonly limit: number;
  readonly timeoutUs: number;
}

export interface OptionProblem {
  /** The option's name. */
  readonly option: string;
  /** The key in the option's map that is wrong. */
  readonly key?: string;
  readonly problem: string;
  readonly found: string;
  readonly accepted: readonly string[];
}

/** Joins a program with its options' schema; the compiler sees to it that they fit. */
export function createProgramEntry<S, M extends Message, O>(
  program: Program<S, M, O>,
  options: z.ZodType<O>,
  problems: (options: O, replicas: readonly string[]) => readonly OptionProblem[] = () => [],
  calls: (options: O) => readonly SystemCall[] = () => [],
): ProgramEntry {
  return {
    program: program,
    options,
    problems: problems as ProgramEntry["problems"],
    calls: calls as ProgramEntry["calls"],
  };
}
