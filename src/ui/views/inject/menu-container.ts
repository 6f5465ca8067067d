/**
 * Returns the portal container for menus. Menus are rendered inside the `main` landmark so that screen readers find
 * them. They use fixed positioning.
 */
export const menuContainer = (): HTMLElement => document.querySelector("main") ?? document.body;
