import { flushSync } from "react-dom";
import { create } from "zustand";
import { readStorage, writeStorage } from "../browser/persisted-store.ts";

export type Theme = "system" | "light" | "dark";

interface ThemeState {
  readonly theme: Theme;
  readonly isDark: boolean;
  readonly isProjector: boolean;
}

const KEY = "lightcone-theme";
const PROJECTOR = "lightcone-projector";
const prefersDark = matchMedia("(prefers-color-scheme: dark)");
const reducedMotion = matchMedia("(prefers-reduced-motion: reduce)");

/** The color scheme, which follows the system until the user chooses one, and projector mode. */
export const useTheme = create<ThemeState>(() => {
  const theme = readStorage("localStorage", KEY);
  // Projector mode is in session storage, so that it survives a reload during a lecture but resets with a new tab.
  const isProjector = readStorage("sessionStorage", PROJECTOR) === "true";
  return resolve(theme === "light" || theme === "dark" ? theme : "system", isProjector);
});

/** Returns the font size of labels in drawings (`--text-xs`), in pixels. */
export const useTextSize = (): number => useTheme((state) => (state.isProjector ? 20 : 12));

export const prefersReducedMotion = (): boolean => reducedMotion.matches;

/**
 * Returns a key that changes whenever the color scheme or projector mode does, for drawings that must then be redrawn.
 */
export const themeKey = ({ isDark, isProjector }: ThemeState): string =>
  `${isDark ? "dark" : "light"}${isProjector ? " projector" : ""}`;

/** Applies the theme to the root element and keeps it in sync. */
export function followTheme(): void {
  prefersDark.addEventListener("change", () => {
    const { theme, isProjector } = useTheme.getState();
    useTheme.setState(resolve(theme, isProjector));
  });
  useTheme.subscribe(apply);
  apply(useTheme.getState());
  followPrinter();
}

/**
 * Switches to the light, non-projector theme for printing. Renders synchronously so that drawings update before the
 * browser captures the page.
 */
function followPrinter(): void {
  let before = useTheme.getState();
  addEventListener("beforeprint", () => {
    before = useTheme.getState();
    flushSync(() => useTheme.setState({ isDark: false, isProjector: false }));
  });
  addEventListener("afterprint", () => useTheme.setState(before));
}

export function toggleDark(): void {
  const { isDark, isProjector } = useTheme.getState();
  const theme = isDark ? "light" : "dark";
  writeStorage("localStorage", KEY, theme);
  useTheme.setState(resolve(theme, isProjector));
}

export function toggleProjector(): void {
  useTheme.setState(({ isProjector }) => ({ isProjector: !isProjector }));
  writeStorage("sessionStorage", PROJECTOR, String(useTheme.getState().isProjector));
}

function resolve(theme: Theme, isProjector: boolean): ThemeState {
  return { theme, isDark: theme === "dark" || (theme === "system" && prefersDark.matches), isProjector };
}

function apply({ isDark, isProjector }: ThemeState): void {
  const root = document.documentElement;
  root.dataset["theme"] = isDark ? "dark" : "light";
  if (isProjector) root.dataset["mode"] = "projector";
  else delete root.dataset["mode"];
}
