import { MoonIcon, PresentationIcon, SunIcon } from "lucide-react";
import type { ReactNode } from "react";
import { toggleDark, toggleProjector, useTheme } from "../theme/theme-store.ts";

/** The buttons for projector mode and the color scheme. */
export function ThemeToggles(): ReactNode {
  const isDark = useTheme((state) => state.isDark);
  const isProjector = useTheme((state) => state.isProjector);
  return (
    <>
      <button
        type="button"
        className="wide projector"
        aria-pressed={isProjector}
        aria-label="Projector"
        onClick={toggleProjector}
      >
        <PresentationIcon />
        <span className="button-label">Projector</span>
      </button>
      <button type="button" aria-label={isDark ? "Light" : "Dark"} onClick={toggleDark}>
        {isDark ? <SunIcon /> : <MoonIcon />}
        <span className="button-label">{isDark ? "Light" : "Dark"}</span>
      </button>
    </>
  );
}
