export type Attributes = Readonly<Record<string, string>>;

export function element(name: string, attributes: Attributes, content = ""): string {
  const all = Object.entries(attributes).map(([key, value]) => ` ${key}="${escapeText(value)}"`);
  return content === "" ? `<${name}${all.join("")}/>` : `<${name}${all.join("")}>${content}</${name}>`;
}

/** Escapes text for XML content or a double-quoted attribute. Removes characters that XML cannot represent. */
export function escapeText(text: string): string {
  return text
    .replaceAll(/[^\t\n\r\u0020-\ud7ff\ue000-\ufffd\u{10000}-\u{10ffff}]/gu, "")
    .replaceAll("&", "&amp;")
    .replaceAll("<", "&lt;")
    .replaceAll(">", "&gt;")
    .replaceAll('"', "&quot;");
}

/** An SVG drawing with a background color. Width and height are in whole pixels. */
export interface SvgImage {
  readonly width: number;
  readonly height: number;
  readonly background: string;
  /** Description for screen readers. */
  readonly title: string;
  readonly body: string;
}

/** Returns a standalone SVG document with no external stylesheets, scripts or fonts. */
export function svgDocument({ width, height, background, title, body }: SvgImage, styles = ""): string {
  const [w, h] = [String(width), String(height)];
  return [
    '<?xml version="1.0" encoding="UTF-8"?>',
    `<svg xmlns="http://www.w3.org/2000/svg" width="${w}" height="${h}" viewBox="0 0 ${w} ${h}" role="img">`,
    `<title>${escapeText(title)}</title>`,
    ...(styles === "" ? [] : [`<style>${styles}</style>`]),
    element("rect", { width: w, height: h, fill: background }),
    body,
    "</svg>",
    "",
  ].join("\n");
}
