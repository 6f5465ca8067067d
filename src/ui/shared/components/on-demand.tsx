import {
  lazy,
  useEffect,
  useState,
  type ComponentType,
  type LazyExoticComponent,
  type ReactNode,
} from "react";

/**
 * Returns a component that loads on first render. If loading fails, it shows an inline error so that the rest of the UI
 * keeps working.
 */
export function onDemand<P extends object>(
  load: () => Promise<ComponentType<P>>,
): LazyExoticComponent<ComponentType<P>> {
  return lazy(async () => ({ default: await load().catch((): ComponentType<P> => NotLoaded) }));
}

/**
 * Like `onDemand`, but without Suspense. Use it for primary content, because the constant updates during playback make
 * React defer suspended content indefinitely. The component shows `placeholder` while loading and renders as soon as it
 * has loaded.
 */
export function onDemandWithoutSuspense<P extends object>(
  load: () => Promise<ComponentType<P>>,
  placeholder: ReactNode = null,
): ComponentType<P> {
  let Loaded: ComponentType<P> | undefined;
  return function Soon(props) {
    const [, setLoaded] = useState(Loaded !== undefined);
    useEffect(() => {
      if (Loaded !== undefined) return;
      void load()
        .catch((): ComponentType<P> => NotLoaded)
        .then((loaded) => {
          Loaded = loaded;
          setLoaded(true);
        });
    }, []);
    return Loaded === undefined ? placeholder : <Loaded {...props} />;
  };
}

function NotLoaded(): ReactNode {
  return (
    <p className="not-loaded" role="alert">
      This part of the page could not be loaded. Reload the page when you are back online.
    </p>
  );
}
