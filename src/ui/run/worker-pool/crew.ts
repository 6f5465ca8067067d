import type { Remote } from "../engine/remote.ts";
import type { Laboratory } from "../../../experiments/index.ts";
import { startLaboratory } from "./laboratory-worker.ts";

/** Most threads to start, whatever the machine has. */
const MOST_WORKERS = 4;

/** Workers that share out the jobs of an experiment. */
export interface Crew {
  readonly size: number;
  /**
   * Has all jobs done, begun in their order. Answers come in that order at the end, and each to `onAnswer` when it is there. Rejects
   * when a job fails or a worker dies.
   */
  doAll<Job, Answer>(
    jobs: readonly Job[],
    ask: (api: Remote<Laboratory>["api"], job: Job) => Promise<Answer>,
    onAnswer?: (answer: Answer, job: Job) => void,
  ): Promise<Answer[]>;
  /** Ends the workers at once. What was still asked is never answered. */
  stop(): void;
}

/** One processor is left to the page. */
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
