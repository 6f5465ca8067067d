import { useEffect, useState, type FunctionComponent, type ReactNode } from "react";

const PREFETCH_DELAY_MS = 3_000;

/**
 * Returns a component that loads on first render and shows `placeholder` until then. If loading fails, it shows an
 * inline error so that the rest of the UI keeps working.
 *
 * This does not use Suspense, because the constant updates during playback make React defer suspended content
 * indefinitely.
 */
export function onDemand<P extends object>(
  load: () => Promise<FunctionComponent<P>>,
  placeholder: ReactNode = null,
): FunctionComponent<P> {
  let cached: FunctionComponent<P> | undefined;
  return function OnDemand(props) {
    const [Loaded, setLoaded] = useState(() => cached);
    useEffect(() => {
      if (Loaded !== undefined) return;
      void load()
        .catch((): FunctionComponent<P> => NotLoaded)
        .then((loaded) => {
          cached = loaded;
          setLoaded(() => loaded);
        });
    }, [Loaded]);
    return Loaded === undefined ? placeholder : <Loaded {...props} />;
  };
}

/** Calls `load` after a delay, so that it does not compete with the first frame. A failure is reported on first use. */
export function usePrefetch(load: () => Promise<unknown>): void {
  useEffect(() => {
    const timer = setTimeout(() => void load().catch(() => {}), PREFETCH_DELAY_MS);
    return () => clearTimeout(timer);
  }, [load]);
}

function NotLoaded(): ReactNode {
  return (
    <p className="not-loaded" role="alert">
      This part of the page could not be loaded. Reload the page when you are back online.
    </p>
  );
}
