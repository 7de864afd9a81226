/** Collects the cluster's messages. Each is declared in the file of its topic. */

import type { Static, TSchema } from '../schema.ts';
import { announcement } from './announcement.ts';
import { consensusMessages } from './consensus-messages.ts';
import { detectorMessages } from './detector-messages.ts';
import { keyMessages } from './key-messages.ts';
import { membershipMessages } from './membership-messages.ts';
import { mergeMessages } from './merge-messages.ts';
import type { MessageDefinition } from './message-definition.ts';

export const messages = {
  ...keyMessages,
  'membership.announce': announcement,
  ...membershipMessages,
  ...mergeMessages,
  ...detectorMessages,
  ...consensusMessages,
};

export type MessageTable = Readonly<Record<string, MessageDefinition>>;

/** The messages of a table: the `type` and the payload fields in one flat object, without the header. */
export type MessageOf<Table extends Record<string, { readonly payload: TSchema }>> = {
  [K in keyof Table]: { type: K } & Static<Table[K]['payload']>;
}[keyof Table];

/** A message of the cluster or of its user. */
export type AnyMessage = { readonly type: string };

export type MessageType = keyof typeof messages;
/** A message of the cluster, as a machine sends it. */
export type Message = MessageOf<typeof messages>;
