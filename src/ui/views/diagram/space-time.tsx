import { useEffect, useId, useRef, useState, type ReactNode } from "react";
import { onDemand } from "../../shared/components/on-demand.tsx";
import { useIsPhone } from "../../shared/browser/use-media.ts";
import { useSize } from "../../shared/browser/use-size.ts";
import { useFilter, useFilterBar } from "../../run/state/filter-store.ts";
import { useDifference } from "../../run/state/difference-store.ts";
import { useSide } from "../../run/state/sides.ts";
import { useShownWitness } from "../../run/state/witness-store.ts";
import { useView } from "../../run/state/view-store.ts";
import { themeKey, useTheme } from "../../shared/theme/theme-store.ts";
import { ConeLine } from "./cone-line.tsx";
import { drawDiagram, DrawScheduler } from "./drawing/draw.ts";
import { pointAt, useGestures } from "./gestures.ts";
import { scrollLanes, useLaneWindow } from "./lanes.ts";
import { paletteFor } from "./drawing/palette.ts";
import type { Scene } from "./scene.ts";
import { sceneOf, type Surface } from "./build-scene.ts";
import { ZoomTools } from "./zoom-tools.tsx";
import { pluralize } from "../../../base/index.ts";
import { formatSeconds } from "../../shared/format/time.ts";
import { usePlayhead } from "../../run/state/playhead-store.ts";
import { useRun } from "../../run/state/run-store.ts";
import { currentTimeWindow } from "./view.ts";
import type { Point } from "../../shared/components/glyphs.ts";
import "./space-time.css";

const FilterBar = onDemand(async () => (await import("./filter/filter-bar.tsx")).FilterBar);

/** Distance scrolled per key press, in pixels. */
const KEY_PX = 45;

/**
 * Space-time diagram with one lane per node and time running to the right. The events table is its text alternative.
 */
export function SpaceTime(): ReactNode {
  const isPhone = useIsPhone();
  return (
    <div className="space-time pane">
      {isPhone && <ZoomTools isPhone />}
      <DiagramFilter />
      <SpaceTimePlot label="Space-time diagram. The Events tab shows the same events as a table." />
      {!isPhone && <ConeLine />}
    </div>
  );
}

/** Shows the filter bar if the user has opened it. */
export function DiagramFilter(): ReactNode {
  const isOpen = useFilterBar((state) => state.isOpen);
  return isOpen && <FilterBar />;
}

/** Interactive canvas for one run. Keyboard shortcuts apply while it has focus. */
export function SpaceTimePlot({ label }: { readonly label: string }): ReactNode {
  const canvas = useRef<HTMLCanvasElement>(null);
  const descriptionId = useId();
  const isPhone = useIsPhone();
  const pointer = useRef<Point>(undefined);
  const setPointer = (position: Point | undefined): void => void (pointer.current = position);
  const scene = useDrawing(canvas, pointer, isPhone);
  const { area, handlers } = useGestures(canvas, scene, setPointer, isPhone);
  return (
    // Focusable for keyboard navigation. The Help dialog lists the keys.
    // oxlint-disable-next-line jsx-a11y/no-noninteractive-element-interactions
    <div
      className="space-time-plot"
      // oxlint-disable-next-line jsx-a11y/prefer-tag-over-role
      role="group"
      aria-label={label}
      aria-describedby={descriptionId}
      // oxlint-disable-next-line jsx-a11y/no-noninteractive-tabindex
      tabIndex={0}
      data-keys=""
      onKeyDown={(event) => {
        const direction = event.key === "ArrowDown" ? 1 : event.key === "ArrowUp" ? -1 : 0;
        if (direction !== 0 && scrollLanes(scene.current?.overflow, direction * KEY_PX))
          event.preventDefault();
      }}
    >
      <DiagramDescription id={descriptionId} isPhone={isPhone} />
      <canvas ref={canvas} aria-hidden="true" {...handlers} />
      {area !== undefined && <div className="space-time-area" style={area} />}
    </div>
  );
}

/** Redraws the canvas when its inputs change, at most once per frame. Returns a ref to the latest scene. */
function useDrawing(
  canvas: { readonly current: HTMLCanvasElement | null },
  pointer: { readonly current: Point | undefined },
  isPhone: boolean,
): { readonly current: Scene | undefined } {
  const scene = useRef<Scene | undefined>(undefined);
  const side = useSide();
  const { width, height } = useSize(canvas);
  const theme = useTheme(themeKey);

  const [fonts, setFonts] = useState("");
  useEffect(() => void document.fonts.ready.then(() => setFonts("with fonts")), []);
  useEffect(() => {
    const context = canvas.current?.getContext("2d") ?? null;
    if (context === null || width === 0) return;
    fitCanvas(context, width, height);

    const palette = paletteFor(`${theme} ${fonts}`);
    const surface: Surface = { context, palette, width, height, isPhone };
    const frame = new DrawScheduler(() => {
      scene.current = sceneOf(surface, side);
      if (scene.current === undefined) context.clearRect(0, 0, width, height);
      else {
        if (!drawDiagram(scene.current, width, height)) frame.drawInNextFrame();
        if (pointer.current !== undefined) pointAt(side, scene.current, pointer.current, isPhone);
      }
    });
    frame.draw();
    const stores = [
      side.run,
      side.selection,
      useView,
      useFilter,
      useLaneWindow,
      useDifference,
      useShownWitness,
    ];
    const unsubscribers = stores.map((store) => store.subscribe(() => frame.drawInNextFrame()));
    unsubscribers.push(
      side.playhead.subscribe(({ isPlaying }) =>
        isPlaying ? frame.drawInCurrentFrame() : frame.drawInNextFrame(),
      ),
    );
    return () => {
      frame.stop();
      for (const unsubscribe of unsubscribers) unsubscribe();
    };
  }, [canvas, side, pointer, width, height, isPhone, theme, fonts]);
  return scene;
}

/** Describes the canvas for screen readers. Empty during playback. */
function DiagramDescription({ id, isPhone }: { readonly id: string; readonly isPhone: boolean }): ReactNode {
  const nodes = useRun((state) => state.info?.nodes);
  const columns = useRun((state) => state.data?.columns);
  const hiddenNodes = useFilter((state) => state.hiddenNodes);
  useView((state) => `${state.fromUs} ${state.spanUs} ${state.isFollowing}`);
  const seenEvent = usePlayhead((state) => (state.isPlaying ? -1 : state.seenEvent));
  usePlayhead((state) => (state.isPlaying ? -1 : state.event));
  if (nodes === undefined || columns === undefined || seenEvent < 0) return <span id={id} hidden />;
  const { fromUs, toUs } = currentTimeWindow(isPhone);
  const events = Math.max(0, Math.min(seenEvent, columns.lastAt(toUs)) - columns.lastAt(fromUs - 1));
  const lanes = nodes.filter(({ name }) => !hiddenNodes.includes(name)).length;
  const when = `from ${formatSeconds(fromUs)} to ${formatSeconds(toUs)} s`;
  return (
    <span id={id} hidden>
      {`It shows ${pluralize(lanes, "node")} ${when}: ${pluralize(events, "played event")}.`}
    </span>
  );
}

/** Sizes a canvas for the device pixel ratio and scales its context so that drawing uses CSS pixels. */
function fitCanvas(context: CanvasRenderingContext2D, width: number, height: number): void {
  const ratio = Math.min(3, devicePixelRatio);
  context.canvas.width = Math.round(width * ratio);
  context.canvas.height = Math.round(height * ratio);
  context.setTransform(ratio, 0, 0, ratio, 0, 0);
}
