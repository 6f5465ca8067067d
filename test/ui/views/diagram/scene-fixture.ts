import { scaleLinear } from "d3";
import type { Palette } from "../../../../src/ui/views/diagram/drawing/palette.ts";
import type { Scene } from "../../../../src/ui/views/diagram/scene.ts";
import { SvgContext } from "../../../../src/ui/views/image-export/svg-context.ts";

/** A palette in which every color is its own name and every size is one pixel. */
const palette = new Proxy(
  {
    line: 1,
    lane: 1,
    fade: 1,
    families: { append: "ink2", vote: "ink2", client: "ink2", other: "ink2" },
  } as unknown as Palette,
  {
    get: (sizes, name) => Reflect.get(sizes, name) ?? name,
  },
);

/**
 * Creates a fully played scene, 1,000 pixels wide, for the window from `fromUs` to `toUs`. Also returns a function that
 * gives the drawing as SVG.
 */
export function sceneFor(
  window: { readonly fromUs: number; readonly toUs: number },
  change: Partial<Scene>,
): { readonly scene: Scene; readonly svg: () => string } {
  const context = new SvgContext((text) => text.length * 7);
  const plot = { left: 0, right: 1_000, top: 20, bottom: 220 };
  const scene = {
    context,
    palette,
    ...window,
    plot,
    x: scaleLinear([window.fromUs, window.toUs], [plot.left, plot.right]),
    lanes: [],
    laneOf: [],
    nowUs: window.toUs,
    seenUs: window.toUs,
    selected: -1,
    hovered: -1,
    textSize: 12,
    isPhone: false,
    hits: [],
    ...change,
  } as unknown as Scene;
  return { scene, svg: () => context.toSvg() };
}
