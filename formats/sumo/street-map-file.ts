/** Reads what the conversion of an OpenStreetMap file by `netconvert` depends on. */
import type { DrivingSide } from '../../protocol/district/district.ts';
import { countSideTag, type SideTags } from './driving-side.ts';
import { SumoError } from './io/error.ts';
import { streamNetworkText } from './io/files.ts';
import { createXmlReader } from './io/xml.ts';

export const listNetconvertOptions = (side: DrivingSide): string[] => [
  // OpenStreetMap places signals at the stop line of each street, not on the junction node.
  '--tls.guess-signals',
  '--tls.discard-simple',
  '--tls.join',
  '--junctions.join',
  '--geometry.remove',
  '--ramps.guess',
  '--sidewalks.guess',
  '--crossings.guess',
  ...(side === 'left' ? ['--lefthand'] : []),
];

/**
 * Parses a map, and passes each chunk of its text to `onChunk`. Throws `SumoError` if the map is
 * malformed or has no traffic signals.
 */
export const scanStreetMap = async (
  file: string,
  onChunk?: (chunk: string) => Promise<unknown>,
): Promise<SideTags> => {
  const found: SideTags = { areas: [], roads: [], others: [], untaggedRoads: 0 };
  const tags = new Map<string, string>();
  let hasSignals = false;
  const endElement = () => {
    hasSignals ||= ['highway', 'crossing'].some((key) =>
      tags.get(key)?.includes('traffic_signals'),
    );
    countSideTag(found, tags);
    tags.clear();
  };
  const reader = createXmlReader({
    open: (name, { k = '', v = '' }) => {
      if (name === 'tag') tags.set(k, v);
      else if (name !== 'nd' && name !== 'member') endElement();
    },
  });
  for await (const chunk of streamNetworkText(file)) {
    reader.write(chunk);
    await onChunk?.(chunk);
  }
  reader.end();
  endElement();
  if (!hasSignals) throw new SumoError('the map has no traffic signals (highway=traffic_signals)');
  return found;
};
