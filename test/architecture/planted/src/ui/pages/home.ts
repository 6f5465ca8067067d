import { button } from "../shared/button.ts";
export const home = button;
