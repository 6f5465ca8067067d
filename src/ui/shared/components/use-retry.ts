import { useEffect, useState } from "react";

/** Renders again after a moment while `isWanted`: for results that are computed in portions. */
export function useRetry(isWanted: boolean): void {
  const [, renderAgain] = useState(0);
  useEffect(() => {
    if (!isWanted) return;
    const timer = setTimeout(() => renderAgain((count) => count + 1), 20);
    return () => clearTimeout(timer);
  });
}
