/** Answers awaited from a worker. A terminated worker never answers, so ending them settles all that are open. */
export interface Answers {
  /** The answer, or undefined once `end` was called. Rejects as the answer does. */
  await<T>(answer: Promise<T>): Promise<T | undefined>;
  end(): void;
}

/** Not `Promise.race` with one promise for the whole life of the worker: that would retain every answer until then. */
export function createAnswers(): Answers {
  const open = new Set<() => void>();
  let isOver = false;
  return {
    await: (answer) =>
      new Promise((resolve, reject) => {
        const giveUp = (): void => resolve(undefined);
        if (isOver) giveUp();
        else open.add(giveUp);
        answer.then(resolve, reject).finally(() => open.delete(giveUp));
      }),
    end: () => {
      isOver = true;
      for (const giveUp of open) giveUp();
      open.clear();
    },
  };
}
