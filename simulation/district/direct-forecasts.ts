/**
 * Passes vehicle forecasts between simulated nodes as objects, and only to the neighbours that use
 * them. In a traffic study, forecasts are most of the network traffic, and the cost of delivering
 * each one to every node grows with the square of the district's size. Other messages are encoded
 * as usual.
 */

import { encode } from '../../protocol/cluster/codec.ts';
import type { Decoded } from '../../protocol/district/events/codec.ts';
import type { Message } from '../../protocol/district/events/messages.ts';
import { nodesOf } from '../../protocol/district/queries.ts';
import type { District } from '../../protocol/district/resolved-district.ts';
import { decodeOnce } from './decode-cache.ts';

/** The forecasts in flight, keyed by the placeholder bytes that the network carries. */
const forecasts = new WeakMap<Uint8Array, { intersection: string; decoded: Decoded }>();

const encodeDirectly: typeof encode<Message> = (message, sender) => {
  if (message.type !== 'arrivals.forecast') return encode(message, sender);
  const { id: from, group, incarnation, counter, timestamp } = sender;
  const placeholder = new Uint8Array(1);
  const header = { from, group, incarnation, bytes: placeholder.length };
  const life = `${from} ${incarnation}`;
  forecasts.set(placeholder, {
    intersection: message.intersection,
    decoded: { message: { ...message, ...header }, counter, timestamp, life },
  });
  return placeholder;
};

/** Returns the codec of one node, and a test for the messages that the node must receive. */
export const createDirectForecasts = ({ intersections, links }: District, node: string) => {
  const own = intersections.find((one) => nodesOf(one).includes(node))?.id;
  const neighbours = new Set(
    links.flatMap(({ from, to }) => (from === own || to === own ? [from, to] : [])),
  );
  return {
    encode: encodeDirectly,
    decode: (bytes: Uint8Array): Decoded => forecasts.get(bytes)?.decoded ?? decodeOnce(bytes),
    isRelevant: (bytes: Uint8Array): boolean => {
      const forecast = forecasts.get(bytes);
      return !forecast || neighbours.has(forecast.intersection);
    },
  };
};
