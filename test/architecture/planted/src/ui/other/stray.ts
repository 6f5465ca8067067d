export { button } from "../shared/button.ts"; // caught: ui has only the folders shared, run, views, pages
