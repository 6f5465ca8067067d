/**
 * Runs in the page, so it cannot use anything outside its body. Returns one line for each violation of the layout rules:
 * no text overlaps other text, no label is cut to fewer than 12 characters, the title is visible, neither the page nor
 * a lesson scrolls sideways, and every chart has marks, axes and a unit. In projector mode, the text of a lesson's
 * topology is at least 20 px high.
 */
export function findLayoutProblems(): string[] {
  const MIN_NAME_LENGTH = 12;
  /** Rounding and the side bearings of glyphs make neighboring boxes touch. */
  const SLACK_PX = 1.5;

  interface Box {
    readonly left: number;
    readonly right: number;
    readonly top: number;
    readonly bottom: number;
  }
  const problems: string[] = [];
  const lines: { text: string; element: Element; box: Box; layer: Element | undefined }[] = [];

  for (const text of document.querySelectorAll<SVGTextElement>(
    '[data-mode="projector"] .lesson-topology text',
  )) {
    const { a, b } = text.getScreenCTM()!;
    const sizePx = (Number.parseFloat(getComputedStyle(text).fontSize) * Math.hypot(a, b)).toFixed(1);
    if (Number(sizePx) < 20) problems.push(`"${text.textContent}" is ${sizePx} px high`);
  }

  const intersect = (a: Box, b: Box): Box => ({
    left: Math.max(a.left, b.left),
    right: Math.min(a.right, b.right),
    top: Math.max(a.top, b.top),
    bottom: Math.min(a.bottom, b.bottom),
  });
  const hasArea = (box: Box): boolean => box.right - box.left > SLACK_PX && box.bottom - box.top > SLACK_PX;

  /** Returns the part of a line that its ancestors show, and the share that no scrolling can reveal. */
  const clip = (line: Box, element: Element) => {
    let [box, lost, isScrollable] = [line, 0, false];
    let layer: Element | undefined;
    for (let at: Element | null = element; at !== null && at !== document.body; at = at.parentElement) {
      const style = getComputedStyle(at);
      if (["sticky", "fixed"].includes(style.position)) layer ??= at;
      if (style.overflow === "visible" || style.display === "contents") continue;
      box = intersect(box, at.getBoundingClientRect());
      isScrollable ||= /auto|scroll/.test(style.overflow);
      if (!isScrollable) lost = line.right - line.left - Math.max(0, box.right - box.left);
      if (!isScrollable && line.bottom - line.top - (box.bottom - box.top) > SLACK_PX)
        lost = line.right - line.left;
    }
    return { box, layer, lostShare: lost > SLACK_PX ? lost / (line.right - line.left) : 0 };
  };

  const walker = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
  const range = document.createRange();
  while (walker.nextNode() !== null) {
    const text = walker.currentNode.textContent!.trim();
    const element = walker.currentNode.parentElement!;
    if (text === "" || element.closest(".visually-hidden") !== null) continue;
    if (!element.checkVisibility({ opacityProperty: true, visibilityProperty: true })) continue;
    range.selectNodeContents(walker.currentNode);
    for (const { left, right, top, bottom, height } of range.getClientRects()) {
      // A line's box includes leading above and below its glyphs.
      const line = { left, right, top: top + 0.2 * height, bottom: bottom - 0.2 * height };
      if (!hasArea(line)) continue;
      const { box, layer, lostShare } = clip(line, element);
      if (!hasArea(box)) continue;
      lines.push({ text, element, box, layer });
      if (lostShare > 0 && (1 - lostShare) * text.length < MIN_NAME_LENGTH)
        problems.push(`"${text}" is clipped`);
    }
    const label = element.closest("text")?.textContent ?? "";
    if (/\S…/.test(label) && label.length < MIN_NAME_LENGTH) problems.push(`"${label}" is truncated`);
  }

  // Scrolled content passes under sticky and fixed elements by design.
  for (const [index, a] of lines.entries())
    for (const b of lines.slice(index + 1))
      if (a.element !== b.element && a.layer === b.layer && hasArea(intersect(a.box, b.box)))
        problems.push(`"${a.text}" overlaps "${b.text}"`);

  if (document.documentElement.scrollWidth > innerWidth) problems.push("the page scrolls sideways");
  for (const text of document.querySelectorAll(".lesson-text"))
    if (text.scrollWidth > text.clientWidth) problems.push("the lesson's text scrolls sideways");
  for (const title of document.querySelectorAll(".workspace-title h1"))
    if (title.clientWidth === 0) problems.push("the title is hidden");

  for (const figure of document.querySelectorAll(".key-figure"))
    if (figure.querySelector(".plot") === null) problems.push("the key figure has no chart");
  for (const plot of document.querySelectorAll(".plot")) {
    if (!plot.checkVisibility()) continue;
    const title = plot.querySelector(".plot-title")!.textContent;
    const count = (selector: string): number => plot.querySelectorAll(selector).length;
    const isHistory = count(".history-lane") > 0;
    const marks = '.history-bar, [data-series] > path[d*="L"], .plot-point, .heat-map > :not(.heat-none)';
    if (count(marks) === 0) problems.push(`the chart "${title}" is empty`);
    if (count(".plot-x text") < 2) problems.push(`the chart "${title}" has no x axis`);
    if (!isHistory && count(".heat-map") === 0 && count(".plot-y text") < 2)
      problems.push(`the chart "${title}" has no y axis`);
    const unit = plot.querySelector<HTMLElement>(".plot-title")?.dataset["unit"] ?? "";
    const namesUnit = /\(.+\)/.test(title) || (unit !== "" && title.toLowerCase().includes(unit));
    if (!isHistory && !namesUnit) problems.push(`the chart "${title}" has no unit`);
  }
  return [...new Set(problems)];
}
