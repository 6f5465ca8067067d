import { useEffect, useRef, useState, type ReactNode } from "react";
import { fitCanvas } from "../../shared/components/fit-canvas.ts";
import { useSize } from "../../shared/browser/use-size.ts";
import { themeKey, useTheme } from "../../shared/theme/theme-store.ts";
import { drawPreview } from "./draw-preview.ts";
import { previewOf, acquirePreviewEngine, type PreviewRun } from "./preview-engine.ts";
import type { GalleryEntry } from "./entries.ts";
import "./preview.css";

interface Props {
  readonly entry: GalleryEntry;
  readonly isLarge?: boolean;
  /** Whether to show the period before the lesson's question instead of the first fault. */
  readonly beforeQuestion?: boolean;
  /** Called when the preview is ready. If set, the preview is computed even while offscreen, as printing requires. */
  readonly onReady?: () => void;
}

/**
 * Draws an excerpt of a scenario's run, computed when it scrolls into view. It is decorative and hidden from screen
 * readers.
 */
export function Preview({ entry, isLarge = false, beforeQuestion = false, onReady }: Props): ReactNode {
  const canvas = useRef<HTMLCanvasElement>(null);
  const run = usePreview(canvas, entry, beforeQuestion, onReady);
  const { width, height } = useSize(canvas);
  const theme = useTheme(themeKey);
  const textSize = useTheme(({ isProjector }) => (isProjector ? 20 : 12));
  useEffect(() => {
    const context = canvas.current?.getContext("2d") ?? null;
    if (context === null || width === 0 || run === undefined) return;
    fitCanvas(context, width, height);
    drawPreview(context, run, { width, height, isLarge, theme, textSize });
  }, [run, width, height, theme, textSize, isLarge]);
  return (
    <canvas
      ref={canvas}
      className={`preview ${isLarge ? "large" : ""} ${run === undefined ? "" : "drawn"}`}
      aria-hidden="true"
    />
  );
}

function usePreview(
  canvas: { current: HTMLCanvasElement | null },
  entry: GalleryEntry,
  beforeQuestion: boolean,
  onReady: (() => void) | undefined,
): PreviewRun | undefined {
  const [run, setRun] = useState<PreviewRun>();
  useEffect(() => {
    const element = canvas.current;
    if (element === null) return;
    let isMounted = true;
    const release = acquirePreviewEngine();
    const loadPreview = async (): Promise<void> => {
      const preview = await previewOf(entry, beforeQuestion, () => isMounted);
      if (!isMounted) return;
      setRun(preview);
      onReady?.();
    };
    const observer = new IntersectionObserver(
      ([intersection]) => {
        if (intersection?.isIntersecting !== true) return;
        observer.disconnect();
        void loadPreview();
      },
      { rootMargin: "200px" },
    );
    if (onReady === undefined) observer.observe(element);
    else void loadPreview();
    return () => {
      isMounted = false;
      observer.disconnect();
      release();
    };
  }, [canvas, entry, beforeQuestion, onReady]);
  return run;
}
