import type { ComponentProps, ReactNode } from "react";

/** A compact button in a toolbar or a row. */
export function ToolButton(props: ComponentProps<"button">): ReactNode {
  return <button type="button" className="small" {...props} />;
}

/** Zooms a time axis. A factor greater than 1 zooms in. */
export function ZoomButtons({ onZoom }: { readonly onZoom: (factor: number) => void }): ReactNode {
  return (
    <>
      <ToolButton aria-label="Zoom out" onClick={() => onZoom(1 / 1.6)}>
        −
      </ToolButton>
      <ToolButton aria-label="Zoom in" onClick={() => onZoom(1.6)}>
        +
      </ToolButton>
    </>
  );
}
