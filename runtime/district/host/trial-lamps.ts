/** Keeps a node without keys away from real lamps, where any local user could end a crew's order. */
import type { OpenLamps } from '../../../actors/district/io/lamps.ts';
import { REAL_LAMPS } from '../../../protocol/cabinet/driver-features.ts';
import { DISTRICT_KEY_ADVICE } from '../../keys/keyring.ts';

const REASON = `a key is required because the lamps are real, and every user of this host could end an order: ${DISTRICT_KEY_ADVICE}`;

/** Wraps a connection so that a driver of real lamps never becomes ready, and so gets no command. */
export const refuseRealLamps =
  (open: OpenLamps, onRefused: (reason: string) => void): OpenLamps =>
  (identity, handlers) => {
    let isRefused = false;
    return open(identity, {
      ...handlers,
      ready: (driver) => {
        if (!driver.features?.includes(REAL_LAMPS)) return handlers.ready(driver);
        if (isRefused) return;
        isRefused = true;
        handlers.lost(REASON);
        onRefused(REASON);
      },
    });
  };
