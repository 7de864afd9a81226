/** Keeps the displayed intersection in the page's address: `?intersection=a1#view=intersection`. */
import { useLayoutEffect } from 'preact/hooks';
import { readParameter, writeParameters } from '../../view-model/address.ts';

const PARAMETER = 'intersection';

export const readAddressedIntersection = (): string | undefined => readParameter(PARAMETER);

const writeAddress = (id: string | undefined): void => writeParameters({ [PARAMETER]: id });

/** Names the intersection in the address for as long as the component is mounted. */
export const useIntersectionAddress = (id: string): void => {
  // The clean-up must run before the view of the next source reads the address.
  useLayoutEffect(() => {
    writeAddress(id);
    return () => writeAddress(undefined);
  }, [id]);
};
