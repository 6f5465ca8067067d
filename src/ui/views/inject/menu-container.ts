/**
 * Returns the portal container for menus. They go in the `main` landmark so that screen readers find them, and use
 * fixed positioning.
 */
export const menuContainer = (): HTMLElement => document.querySelector("main") ?? document.body;
