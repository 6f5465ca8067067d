import type { ReactNode } from "react";
import { renderSVG } from "uqr";

/** Shows a link as a QR code. It is dark on light in every theme because scanners expect that. */
export function QrCode({ link, label }: { readonly link: string; readonly label: string }): ReactNode {
  const svg = renderSVG(link, { border: 2 });
  return <img className="qr-code" alt={label} src={`data:image/svg+xml,${encodeURIComponent(svg)}`} />;
}
