import {
  lazy,
  useEffect,
  useState,
  type ComponentType,
  type LazyExoticComponent,
  type ReactNode,
} from "react";

/**
 * A part of the page that is loaded when it is first shown. Without a network it says so in its place: it must not
 * take the rest of the page with it.
 */
export function onDemand<P extends object>(
  load: () => Promise<ComponentType<P>>,
): LazyExoticComponent<ComponentType<P>> {
  return lazy(async () => ({ default: await load().catch((): ComponentType<P> => NotLoaded) }));
}

/**
 * The same for what the page is about. While a run plays, React puts off again and again what Suspense waits for; this is drawn as soon
 * as it is there, and `before` until then.
 */
export function soonOnDemand<P extends object>(
  load: () => Promise<ComponentType<P>>,
  before: ReactNode = null,
): ComponentType<P> {
  let Part: ComponentType<P> | undefined;
  return function Soon(props) {
    const [, setLoaded] = useState(Part !== undefined);
    useEffect(() => {
      if (Part !== undefined) return;
      void load()
        .catch((): ComponentType<P> => NotLoaded)
        .then((loaded) => {
          Part = loaded;
          setLoaded(true);
        });
    }, []);
    return Part === undefined ? before : <Part {...props} />;
  };
}

function NotLoaded(): ReactNode {
  return (
    <p className="not-loaded" role="alert">
      This part of the page could not be loaded. Reload the page when the network is back.
    </p>
  );
}
