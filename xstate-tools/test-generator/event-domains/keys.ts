/** Test generator inputs for the spreading of key records: equal and differing reports. */
import type { EventDomain } from '../event-domain.ts';

const [ours, theirs] = ['a', 'b'].map((letter) => letter.repeat(22));
const root = 'A'.repeat(43);

export const keys: EventDomain = {
  starts: { 'a node': { id: 'b', district: 'town' } },
  values: {
    'wire.keysChanged status': [
      { digest: ours, stored: ours, root },
      { digest: theirs, stored: theirs },
    ],
    'wire.opened isUnicast': [undefined, true],
    'lamps.keysStored digest': [ours],
    'keys.report digest': [ours, theirs],
    'keys.report root': [root],
    'keys.report key': [root, 'E'.repeat(43)],
    'keys.report name': [undefined],
    'keys.report driver': [undefined],
  },
};
