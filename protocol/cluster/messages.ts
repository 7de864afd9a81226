/** Collects the messages that travel between nodes. Each is declared in the file of its topic. */

import { announcement } from './announcement.ts';
import { consensusMessages } from './consensus-messages.ts';
import { detectorMessages } from './detector-messages.ts';
import { keyMessages } from './key-messages.ts';
import { membershipMessages } from './membership-messages.ts';
import { mergeMessages } from './merge-messages.ts';
import { signalMessages } from './signal-messages.ts';
import { startupMessages } from './startup-messages.ts';
import { statusMessages } from './status-messages.ts';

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
