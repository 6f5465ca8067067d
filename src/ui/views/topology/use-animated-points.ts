import { useEffect, useRef, useState } from "react";
import { prefersReducedMotion } from "../../shared/theme/theme-store.ts";
import type { Point } from "../../shared/components/glyphs.ts";

const DURATION_MS = 320;

/**
 * Animates points to a new layout when `layoutKey` changes. They move immediately on a resize or if the user prefers
 * reduced motion.
 */
export function useAnimatedPoints<T extends Point>(target: readonly T[], layoutKey: string): readonly T[] {
  const [points, setPoints] = useState(target);
  const shown = useRef(target);
  const key = useRef(layoutKey);

  useEffect(() => {
    const isSame = key.current === layoutKey;
    key.current = layoutKey;
    if (isSame || prefersReducedMotion() || shown.current.length !== target.length) {
      shown.current = target;
      setPoints(target);
      return;
    }
    const from = shown.current;
    const startMs = performance.now();
    let request = requestAnimationFrame(function move(nowMs) {
      const progress = Math.min(1, Math.max(0, (nowMs - startMs) / DURATION_MS));
      shown.current = progress === 1 ? target : mix(from, target, 1 - (1 - progress) ** 3);
      setPoints(shown.current);
      if (progress < 1) request = requestAnimationFrame(move);
    });
    return () => cancelAnimationFrame(request);
  }, [target, layoutKey]);
  return points.length === target.length ? points : target;
}

function mix<T extends Point>(from: readonly T[], to: readonly T[], progress: number): T[] {
  return to.map((end, index) => {
    const start = from[index]!;
    return { ...end, x: start.x + (end.x - start.x) * progress, y: start.y + (end.y - start.y) * progress };
  });
}
