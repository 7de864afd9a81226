/** Adds a district's messages to those of the cluster. Each is declared in the file of its topic. */
import { PREPARE_ENTRIES_MAX } from '../../cluster/consensus-messages.ts';
import { required } from '../../cluster/message-definition.ts';
import { messages as cluster, type MessageOf } from '../../cluster/messages.ts';
import { Type } from '../../schema.ts';
import { entrySchema } from '../log/log-commands.ts';
import { command } from './event-fields.ts';
import { eventLogMessages } from './event-log-messages.ts';
import { mergeMessages } from './merge-messages.ts';
import { signalMessages } from './signal-messages.ts';
import { startupMessages } from './startup-messages.ts';
import { statusMessages } from './status-messages.ts';

const prepareFields = cluster['replica.prepare'].payload.properties;
const proposeFields = cluster['replica.propose'].payload.properties;

export const messages = {
  ...cluster,
  // These two carry the commands of a district.
  'replica.prepare': {
    ...cluster['replica.prepare'],
    payload: Type.Object({
      ...prepareFields,
      entries: required(
        Type.Array(entrySchema, { maxItems: PREPARE_ENTRIES_MAX }),
        prepareFields.entries.description,
      ),
    }),
  },
  'replica.propose': {
    ...cluster['replica.propose'],
    payload: Type.Object({
      ...proposeFields,
      command: required(command, proposeFields.command.description),
    }),
  },
  ...mergeMessages,
  ...statusMessages,
  ...eventLogMessages,
  ...startupMessages,
  ...signalMessages,
};

export type MessageType = keyof typeof messages;

/**
 * A message between nodes, as a machine sends it: the `type` and the payload fields in one flat
 * object, without the header.
 */
export type Message = MessageOf<typeof messages>;
