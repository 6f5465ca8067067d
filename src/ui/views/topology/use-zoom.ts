import { useEffect, useState, type RefObject } from "react";
import type { ZoomControls } from "./zoom.ts";

export interface Transform {
  readonly x: number;
  readonly y: number;
  readonly k: number;
}

const IDENTITY: Transform = { x: 0, y: 0, k: 1 };

/**
 * Lets the user pan and zoom an element. The controls are undefined until their code has loaded.
 *
 * @param subject - Identifies what is drawn. The transform is reset when it changes. Undefined disables zooming.
 */
export function useZoom(
  ref: RefObject<HTMLDivElement | null>,
  subject: string | undefined,
): readonly [Transform, ZoomControls | undefined] {
  const [transform, setTransform] = useState(IDENTITY);
  const [controls, setControls] = useState<ZoomControls>();
  useEffect(() => {
    const element = ref.current;
    if (subject === undefined || element === null) return;
    const controller = new AbortController();
    void import("./zoom.ts").then(
      ({ attachZoom }) => {
        if (!controller.signal.aborted) setControls(attachZoom(element, setTransform, controller.signal));
      },
      () => undefined,
    );
    return () => controller.abort();
  }, [ref, subject]);
  return [subject === undefined ? IDENTITY : transform, controls];
}
