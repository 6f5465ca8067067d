import { XIcon } from "lucide-react";
import { useId, type ComponentProps, type ReactNode } from "react";

type ButtonProps = ComponentProps<"button">;

/** Returns a button that has the class `look` in addition to its own. It does not submit a form by default. */
function buttonWith(look: string): (props: ButtonProps) => ReactNode {
  return function StyledButton({ className = "", ...rest }) {
    return <button type="button" className={`${look} ${className}`.trim() || undefined} {...rest} />;
  };
}

export const Button = buttonWith("");
export const OutlineButton = buttonWith("outline");
/** A compact button in a toolbar or a row. */
export const ToolButton = buttonWith("small");
/** A button that looks like inline text. */
export const TextButton = buttonWith("textual");
/** The main action of a page, dialog or form. */
export const PrimaryButton = buttonWith("primary");

/** The main action of a form. */
export function SubmitButton(props: ButtonProps): ReactNode {
  return <PrimaryButton type="submit" {...props} />;
}

/** A compact button that closes or removes something. */
export function CloseButton({
  label = "Close",
  ...rest
}: ButtonProps & { readonly label?: string }): ReactNode {
  return (
    <ToolButton aria-label={label} {...rest}>
      <XIcon />
    </ToolButton>
  );
}

/** A link that looks like an `OutlineButton`. */
export function LinkButton({ children, ...rest }: ComponentProps<"a">): ReactNode {
  return (
    <a className="button outline" {...rest}>
      {children}
    </a>
  );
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
  return (
    <select {...rest} onChange={(event) => onChange(event.currentTarget.value)}>
      {children}
      <Options options={options} />
    </select>
  );
}

/** The options of a select, an option group or a data list. */
export function Options({ options }: { readonly options: SelectProps["options"] }): ReactNode {
  const pairs = (options ?? []).map((one) => (typeof one === "object" ? one : [one, one]));
  return pairs.map(([value, label]) => (
    <option key={value} value={value}>
      {label}
    </option>
  ));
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

interface TextInputProps extends Omit<ComponentProps<"input">, "onChange"> {
  /** Values that the browser offers while the user types. */
  readonly suggestions?: readonly string[] | undefined;
  readonly onChange?: (text: string) => void;
}

/** A one-line field. Most hold names or values, so spell checking is off unless `spellCheck` is set. */
export function TextInput({ suggestions, onChange, ...rest }: TextInputProps): ReactNode {
  const listId = useId();
  return (
    <>
      <input
        type="text"
        autoComplete="off"
        spellCheck={false}
        list={suggestions && listId}
        onChange={(event) => onChange?.(event.currentTarget.value)}
        {...rest}
      />
      {suggestions && (
        <datalist id={listId}>
          <Options options={suggestions} />
        </datalist>
      )}
    </>
  );
}

interface FormProps extends Omit<ComponentProps<"form">, "onSubmit"> {
  readonly onSubmit?: (form: HTMLFormElement) => void;
}

/** A form that the page handles itself, so submitting it does not navigate. */
export function Form({ onSubmit, ...rest }: FormProps): ReactNode {
  return (
    <form
      {...rest}
      onSubmit={(event) => {
        event.preventDefault();
        onSubmit?.(event.currentTarget);
      }}
    />
  );
}

/** Shows why an input was rejected. Renders nothing without a message. */
export function Problem({ text = "" }: { readonly text: string | undefined }): ReactNode {
  if (text === "") return null;
  return (
    <p className="problem has-error" role="alert">
      {text}
    </p>
  );
}
