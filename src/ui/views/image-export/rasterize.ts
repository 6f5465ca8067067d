/** Image pixels per CSS pixel, so that the image stays sharp on a projector and in print. */
const SCALE = 2;

/** Rasterizes an SVG to PNG. Embeds the UI font first, because an SVG image cannot load external fonts. */
export async function toPng(
  svg: (styles: string) => string,
  size: { readonly width: number; readonly height: number },
): Promise<Blob> {
  const image = new Image();
  image.src = `data:image/svg+xml;charset=utf-8,${encodeURIComponent(svg(await fontFaces()))}`;
  await image.decode();
  const canvas = document.createElement("canvas");
  canvas.width = size.width * SCALE;
  canvas.height = size.height * SCALE;
  const context = canvas.getContext("2d");
  if (context === null) throw new Error("this browser does not support canvas drawing");
  context.drawImage(image, 0, 0, canvas.width, canvas.height);
  return new Promise((resolve, reject) => {
    canvas.toBlob((blob) => (blob === null ? reject(new Error("the image is too large")) : resolve(blob)));
  });
}

/**
 * Returns a `@font-face` rule with the UI font as a data URL. Returns an empty string if the font is unavailable, so a
 * fallback font is used.
 */
async function fontFaces(): Promise<string> {
  const rule = [...document.styleSheets].flatMap(facesOf).find((face) => familyOf(face) === "Inter");
  const url = rule?.style.getPropertyValue("src").match(/url\("?([^")]+)"?\)/)?.[1];
  if (rule === undefined || url === undefined) return "";
  try {
    const file = await fetch(new URL(url, rule.parentStyleSheet?.href ?? location.href));
    const data = toBase64(new Uint8Array(await file.arrayBuffer()));
    return `@font-face{font-family:Inter;font-weight:100 900;src:url(data:font/woff2;base64,${data})}`;
  } catch {
    return "";
  }
}

function facesOf(sheet: CSSStyleSheet): CSSFontFaceRule[] {
  try {
    return [...sheet.cssRules].filter((rule) => rule instanceof CSSFontFaceRule);
  } catch {
    // Style sheets injected by browser extensions are not readable.
    return [];
  }
}

function familyOf(face: CSSFontFaceRule): string {
  return face.style.getPropertyValue("font-family").replaceAll(/["']/g, "");
}

function toBase64(bytes: Uint8Array): string {
  let binary = "";
  for (const byte of bytes) binary += String.fromCharCode(byte);
  return btoa(binary);
}
