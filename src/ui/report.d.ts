/** Empty report template for `writeReport`: a single HTML file built from `report/`. */
declare module "virtual:report" {
  const template: string;
  export default template;
}
