/** Menus are placed in the page's main part, where screen readers find them; their position is fixed. */
export const menuPlace = (): HTMLElement => document.querySelector("main") ?? document.body;
