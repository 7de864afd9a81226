/** A hook that counts intervals, for a query that must follow the district. */
import { useEffect, useState } from 'preact/hooks';

/** The server answers from its own copy of the state, so this adds no load to the nodes. */
const INTERVAL_MS = 2_000;

/** Returns the count, and a function that advances it at once. */
export const useTick = (): readonly [number, () => void] => {
  const [count, setCount] = useState(0);
  const advance = () => setCount((previous) => previous + 1);
  useEffect(() => {
    const timer = setInterval(advance, INTERVAL_MS);
    return () => clearInterval(timer);
  }, []);
  return [count, advance];
};
