/** Types for the parts of delta-crdts that the tests use. The package has none. */
declare module "delta-crdts" {
  export interface AddWinsSet {
    add(element: string): unknown;
    remove(element: string): unknown;
    value(): ReadonlySet<string>;
    state(): unknown;
    apply(delta: unknown): unknown;
  }
  export default function createType(name: "aworset"): (replica: string) => AddWinsSet;
}
