/** An in-memory relay board. Replace it with the interface to your hardware. */
import type { Board } from './relays.js';

export const openBoard = (): Board => {
  let register = 0;
  return {
    write: (bits) => {
      register = bits;
    },
    read: () => register,
  };
};
