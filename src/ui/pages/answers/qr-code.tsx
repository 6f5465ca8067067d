import type { ReactNode } from "react";
import { renderSVG } from "uqr";

/** A larger code is hard to scan from a screen. */
const MAX_CHARACTERS = 1_000;

interface Props {
  readonly text: string;
  readonly what: string;
}

/** Renders a QR code. It is dark on light in every theme because scanners expect that. */
export function QrCode({ text, what }: Props): ReactNode {
  if (text.length > MAX_CHARACTERS) return <p className="quiet">Too long for a QR code. Send the text.</p>;
  return (
    <img
      className="qr-code"
      alt={what}
      src={`data:image/svg+xml,${encodeURIComponent(renderSVG(text, { border: 2 }))}`}
    />
  );
}
