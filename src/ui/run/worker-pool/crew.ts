import type { Remote } from "../engine/remote.ts";
import type { Laboratory } from "../../../experiments/index.ts";
import { startLaboratory } from "./laboratory-worker.ts";

/** Maximum number of workers, regardless of the CPU count. */
const MOST_WORKERS = 4;

/** A pool of workers that runs the jobs of an experiment. */
export interface Crew {
  readonly size: number;
  /**
   * Runs all jobs, starting them in order, and resolves to their results in that order. Each result is also passed to
   * the callback as it arrives. Rejects if a job fails or a worker dies.
   */
  doAll<Job, Answer>(
    jobs: readonly Job[],
    ask: (api: Remote<Laboratory>["api"], job: Job) => Promise<Answer>,
    onAnswer?: (answer: Answer, job: Job) => void,
  ): Promise<Answer[]>;
  /** Terminates the workers immediately. Pending jobs never settle. */
  stop(): void;
}

/** Returns the number of workers to start, leaving one CPU for the UI. */
export function crewSize(mostJobs = MOST_WORKERS): number {
  return Math.max(1, Math.min(MOST_WORKERS, navigator.hardwareConcurrency - 1, mostJobs));
}

export function startCrew(mostJobs?: number): Crew {
  const size = crewSize(mostJobs);
  const workers = Array.from({ length: size }, () => startLaboratory());
  let isOver = false;
  return {
    size,
    async doAll(jobs, ask, onAnswer) {
      const answers: Awaited<ReturnType<typeof ask>>[] = [];
      let next = 0;
      await Promise.all(
        workers.map(async ({ api, death }) => {
          while (next < jobs.length) {
            const index = next++;
            const answer = await Promise.race([ask(api, jobs[index]!), death]);
            answers[index] = answer;
            if (!isOver) onAnswer?.(answer, jobs[index]!);
          }
        }),
      );
      return answers;
    },
    stop() {
      isOver = true;
      for (const worker of workers) worker.stop();
    },
  };
}
