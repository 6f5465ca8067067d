import type { ReactNode } from "react";
import { toggleDark, toggleProjector, useTheme } from "../theme/theme-store.ts";
import { DarkIcon, LightIcon, ProjectorIcon } from "./icons.tsx";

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
        <ProjectorIcon />
        <span className="word">Projector</span>
      </button>
      <button type="button" aria-label={isDark ? "Light" : "Dark"} onClick={toggleDark}>
        {isDark ? <LightIcon /> : <DarkIcon />}
        <span className="word">{isDark ? "Light" : "Dark"}</span>
      </button>
    </>
  );
}
