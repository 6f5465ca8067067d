/** Returns the backlog in each sample, given each replica's samples of a measure with the role `position`. */
export function positionGaps(replicas: readonly (readonly number[])[]): number[] {
  return replicas[0]!.map((_, row) => {
    const running = replicas.map((own) => own[row]!).filter((position) => position > 0);
    return running.length === 0 ? 0 : Math.max(...running) - Math.min(...running);
  });
}
