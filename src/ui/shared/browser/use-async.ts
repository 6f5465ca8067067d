import { useEffect, useState } from "react";

/**
 * Returns the result of `load(key)`, or undefined until it has arrived. A result for an earlier key is never returned.
 * If only `load` changes, the previous result remains until the new one arrives. Both must be referentially stable.
 */
export function useAsync<Key, Value>(key: Key, load: (key: Key) => Promise<Value>): Value | undefined {
  const [loaded, setLoaded] = useState<{ readonly key: Key; readonly value: Value }>();
  useEffect(() => {
    let isCurrent = true;
    void load(key).then((value) => isCurrent && setLoaded({ key, value }));
    return () => {
      isCurrent = false;
    };
  }, [key, load]);
  return loaded?.key === key ? loaded?.value : undefined;
}
