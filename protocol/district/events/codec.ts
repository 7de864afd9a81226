/** Decodes the messages of a district. `cluster/codec.ts` has the format. */
import { type Decoded as ClusterDecoded, createDecoder } from '../../cluster/codec.ts';
import { type Message, type MessageType, messages } from './messages.ts';

export type Decoded = ClusterDecoded<Message>;

export const decode = createDecoder<Message>(messages);

/** Returns true if messages of this type are accepted from other clusters of the district. */
export const hasOpenScope = (type: MessageType): boolean => messages[type].scope === 'open';
