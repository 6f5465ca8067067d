import type { ComponentProps, ReactNode } from "react";

/** A compact button in a toolbar or a row. */
export function ToolButton(props: ComponentProps<"button">): ReactNode {
  return <button type="button" className="small" {...props} />;
}

/** Zooms a time axis. A factor greater than 1 zooms in. */
export function ZoomButtons({ onZoom }: { readonly onZoom: (factor: number) => void }): ReactNode {
  return (
    <>
      <ToolButton aria-label="Zoom out" onClick={() => onZoom(1 / 1.6)}>
        −
      </ToolButton>
      <ToolButton aria-label="Zoom in" onClick={() => onZoom(1.6)}>
        +
      </ToolButton>
    </>
  );
}

interface SelectProps extends Omit<ComponentProps<"select">, "onChange"> {
  /** Values, or pairs of a value and its label. They follow the options in `children`. */
  readonly options?: readonly (string | number | readonly [value: string | number, label: string])[];
  readonly onChange: (value: string) => void;
}

export function Select({ options, onChange, children, ...rest }: SelectProps): ReactNode {
  const pairs = (options ?? []).map((one) => (typeof one === "object" ? one : [one, one]));
  return (
    <select {...rest} onChange={(event) => onChange(event.currentTarget.value)}>
      {children}
      {pairs.map(([value, label]) => (
        <option key={value} value={value}>
          {label}
        </option>
      ))}
    </select>
  );
}

interface CheckboxProps extends Omit<ComponentProps<"input">, "onChange"> {
  readonly onChange: (isChecked: boolean) => void;
}

/** A checkbox with its label. `className` applies to the label. */
export function Checkbox({ className, onChange, children, ...rest }: CheckboxProps): ReactNode {
  return (
    <label className={className}>
      <input type="checkbox" {...rest} onChange={(event) => onChange(event.currentTarget.checked)} />
      {children}
    </label>
  );
}
