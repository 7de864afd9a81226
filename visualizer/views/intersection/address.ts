/** Keeps the displayed intersection in the page's address: `?intersection=a1#view=intersection`. */
import { useLayoutEffect } from 'preact/hooks';

const PARAMETER = 'intersection';

export const readAddressedIntersection = (): string | undefined =>
  new URLSearchParams(location.search).get(PARAMETER) ?? undefined;

const writeAddress = (id: string | undefined): void => {
  const url = new URL(location.href);
  if (id === undefined) url.searchParams.delete(PARAMETER);
  else url.searchParams.set(PARAMETER, id);
  history.replaceState(history.state, '', url);
};

/** Names the intersection in the address for as long as the component is mounted. */
export const useIntersectionAddress = (id: string): void => {
  // The clean-up must run before the view of the next source reads the address.
  useLayoutEffect(() => {
    writeAddress(id);
    return () => writeAddress(undefined);
  }, [id]);
};
