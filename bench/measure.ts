import { fork, type ChildProcess } from "node:child_process";

/** A benchmark candidate. Each call to `work` processes `units` units, such as events, samples or operations. */
export interface BenchmarkCase {
  readonly units: number;
  readonly work: () => unknown;
}

/** Throughput in units per second: the median run and the lower and upper quartiles. */
export interface Speed {
  readonly perSecond: number;
  readonly slow: number;
  readonly fast: number;
}

/**
 * Whether `--quick` was passed. Quick mode does a quarter of the work in fewer runs, so its results are only
 * indicative.
 */
export const isQuick = process.argv.includes("--quick");

const warmUps = isQuick ? 2 : 3;
const runs = isQuick ? 3 : 11;

/** Scales a unit count down in quick mode. */
export function scaled(units: number): number {
  return isQuick ? Math.ceil(units / 4) : units;
}

/** Returns this process's CPU time in milliseconds: user and system, on all threads, including garbage collection and compilation. */
export function cpuMs(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1000;
}

/** In a child process, identifies the candidate to run by `measure` call index and name. */
const served = process.argv.find((word) => word.startsWith("--serve="))?.slice("--serve=".length);
export const isServing = served !== undefined;
let calls = 0;

/**
 * Measures the CPU time of each candidate. Each runs in its own fork of the script, so that candidates do not pay for
 * each other's garbage or pollute each other's inline caches. They get the same warm-up and run in rotation, so that
 * machine noise affects all equally.
 *
 * Garbage collection is not forced between runs. With none of our objects alive, it would discard their hidden classes
 * each time. After four such rounds, V8 falls back to megamorphic access at a quarter of the speed, which never happens
 * in a real run.
 */
export async function measure<K extends string>(
  all: Readonly<Record<K, BenchmarkCase>>,
): Promise<Record<K, Speed>> {
  const call = calls++;
  const names = Object.keys(all) as K[];
  if (served !== undefined) {
    const mine = names.find((name) => `${call}:${name}` === served);
    if (mine !== undefined) await serve(all[mine].work);
    return speedsOf(names, () => [1, []]);
  }
  const processes = names.map((name) => startServing(`${call}:${name}`));
  await Promise.all(processes.map(nextMessage));
  const seconds = names.map((): number[] => []);
  for (let run = -warmUps; run < runs; run++) {
    for (const [index, child] of processes.entries()) {
      child.send("run");
      const took = await nextMessage(child);
      if (run >= 0) seconds[index]!.push(took);
    }
  }
  for (const child of processes) child.disconnect();
  return speedsOf(names, (name) => [all[name].units, seconds[names.indexOf(name)]!]);
}

/** The CPU time and peak resident memory of a process. */
export interface Usage {
  readonly seconds: number;
  readonly megabytes: number;
}

/** Runs each task once, in a new fork of the script, so that its memory includes no garbage of the others. */
export async function measureUsage<K extends string>(
  tasks: Readonly<Record<K, () => unknown>>,
): Promise<Record<K, Usage>> {
  const call = calls++;
  const usages = {} as Record<K, Usage>;
  for (const name of Object.keys(tasks) as K[]) {
    if (served === `${call}:${name}`) {
      const startMs = cpuMs();
      await tasks[name]();
      const usage = { seconds: (cpuMs() - startMs) / 1000, megabytes: process.resourceUsage().maxRSS / 1024 };
      await new Promise(() => process.send!(usage, () => process.exit(0)));
    }
    if (!isServing) usages[name] = await nextMessage<Usage>(startServing(`${call}:${name}`));
  }
  return usages;
}

/** Computes throughput from the durations of several runs of `units` units each. */
export function speedOf(units: number, seconds: readonly number[]): Speed {
  const sorted = seconds.toSorted((a, b) => a - b);
  const at = (fraction: number): number => units / sorted[Math.round(fraction * (sorted.length - 1))]!;
  return { perSecond: at(0.5), slow: at(0.75), fast: at(0.25) };
}

function speedsOf<K extends string>(
  names: readonly K[],
  of: (name: K) => readonly [units: number, seconds: readonly number[]],
): Record<K, Speed> {
  return Object.fromEntries(names.map((name) => [name, speedOf(...of(name))])) as Record<K, Speed>;
}

function startServing(candidate: string): ChildProcess {
  return fork(process.argv[1]!, [...process.argv.slice(2), `--serve=${candidate}`]);
}

/**
 * Waits for the child's next message. The first signals readiness, and each later one is a run's duration in seconds.
 */
function nextMessage<Message = number>(child: ChildProcess): Promise<Message> {
  return new Promise((resolve, reject) => {
    const onExit = (code: number | null): void => reject(new Error(`a candidate ended with ${code}`));
    child.once("exit", onExit);
    child.once("message", (message) => {
      child.off("exit", onExit);
      resolve(message as Message);
    });
  });
}

/** Holds the last result of `work` to prevent dead-code elimination. */
const sink: unknown[] = [];

/**
 * Runs `work` on each request from the parent and replies with the CPU time in seconds. The process exits when the
 * parent disconnects.
 */
async function serve(work: () => unknown): Promise<never> {
  process.on("message", () => {
    const startMs = cpuMs();
    sink[0] = work();
    process.send!((cpuMs() - startMs) / 1000);
    sink.length = 0;
  });
  process.once("disconnect", () => process.exit(0));
  process.send!(0);
  return new Promise(() => undefined);
}
