import type * as z from "zod";
import type { Message, Program } from "./program.ts";

/** A registry entry: a program and the parser for its scenario `options`. */
export interface ProgramEntry {
  readonly program: Program;
  /** The schema that parses scenario text into the program's options. */
  readonly options: z.ZodType;
  /** Validates parsed options against the replicas' names, for example to detect a node that does not exist. */
  readonly problems: (options: unknown, replicas: readonly string[]) => readonly OptionProblem[];
  /** Returns the other systems that the program calls, as named in its options. */
  readonly calls: (options: unknown) => readonly SystemCall[];
  /**
   * Whether the program is a service that a scenario configures by its options alone. Under `services`, its options are
   * written next to the other keys instead of under `options`, and the number of nodes is `replicas`. The schema must
   * then be a strict object.
   */
  readonly isFlat?: boolean;
}

/** An option that names another system. */
export interface SystemCall {
  /** The path of the option, relative to the options. */
  readonly at: readonly (string | number)[];
  readonly system: string;
  /** The only kind of request that leads to this call. Default: all requests that the program accepts. */
  readonly only?: "reads" | "writes" | undefined;
  /** The fraction of those requests that make the call. Default: 1. */
  readonly probability?: number | undefined;
  /** Whether a failed call is retried without limit. */
  readonly retriesForever?: boolean;
  /** The relative weight of each of the callee's nodes, by name, if they differ. Default for a node: 1. */
  readonly weights?: Readonly<Record<string, number>> | undefined;
  /** The nodes that a load balancer selects from: those that pass health checks, fixed shards, or all. */
  readonly membership?: "checked" | "sharded" | "static";
  /** Set if an option other than `policy` limits the number of these calls in flight. */
  readonly concurrency?: { readonly option: string; readonly bound?: InFlightBound | undefined } | undefined;
  /** The path of the call's policy relative to the options, if it has one. */
  readonly policyAt?: readonly (string | number)[];
  /** The `CallPolicy` at that path, with defaults applied. */
  readonly policy?: unknown;
  /** The names of the programs that understand the caller's messages. Default: all programs that serve clients. */
  readonly programs?: readonly string[];
  /** Validates the options that refer to the callee's nodes, given their names. */
  readonly problems?: (nodes: readonly string[]) => readonly OptionProblem[];
  /**
   * Returns warnings about settings that are valid but probably unintended, given the names of the callee's nodes and
   * their minimum response time in microseconds.
   */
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
  /** The invalid key within the option's map. */
  readonly key?: string;
  readonly problem: string;
  readonly found: string;
  readonly accepted: readonly string[];
}

/** Pairs a program with the schema of its options. The compiler checks that their types match. */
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
