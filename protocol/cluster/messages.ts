/** Collects the messages that travel between nodes. Each is declared in the file of its topic. */

import { signalMessages } from '../district/events/signal-messages.ts';
import { startupMessages } from '../district/events/startup-messages.ts';
import { statusMessages } from '../district/events/status-messages.ts';
import type { Static } from '../schema.ts';
import { announcement } from './announcement.ts';
import { consensusMessages } from './consensus-messages.ts';
import { detectorMessages } from './detector-messages.ts';
import { keyMessages } from './key-messages.ts';
import { membershipMessages } from './membership-messages.ts';
import { mergeMessages } from './merge-messages.ts';

export const messages = {
  ...keyMessages,
  'membership.announce': announcement,
  ...statusMessages,
  ...startupMessages,
  ...membershipMessages,
  ...mergeMessages,
  ...detectorMessages,
  ...consensusMessages,
  ...signalMessages,
};

export type MessageType = keyof typeof messages;
type Payloads = { [K in MessageType]: Static<(typeof messages)[K]['payload']> };

/**
 * A message between nodes, as a machine sends it: the `type` and the payload fields in one flat
 * object, without the header.
 */
export type Message = { [K in MessageType]: { type: K } & Payloads[K] }[MessageType];
