import { createLaboratory } from "../../../../src/experiments/index.ts";
import type { Crew } from "../../../../src/ui/run/worker-pool/crew.ts";

/** Does the work of a page's workers in the test itself. */
export function crewOfOne(): Crew {
  const api = createLaboratory(() => 0) as unknown as Parameters<Parameters<Crew["doAll"]>[1]>[0];
  return {
    size: 1,
    async doAll(jobs, ask, onAnswer) {
      const answers = [];
      for (const job of jobs) {
        const answer = await ask(api, job);
        onAnswer?.(answer, job);
        answers.push(answer);
      }
      return answers;
    },
    stop: () => undefined,
  };
}
