/** An intersection and wiring tables for the tests of `greenwave inputs`. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Channel, type Edge } from '../../../gateways/inputs/sources/channel.ts';
import { readWiring } from '../../../gateways/inputs/wiring/read-wiring.ts';
import type { Address, ChannelWiring } from '../../../gateways/inputs/wiring/wiring.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import { crossing } from '../../cabinet/crossing.ts';
import { temporaryFolder } from '../../cabinet/quick-district.ts';

const LANES: Record<string, string[]> = { north: ['N_0', 'N_1'], south: ['S_0'], left: ['N_1'] };

/** `north` has two lanes and shares one with `left`. `east` is a crossing that is served on call. */
export const intersection: Intersection = {
  ...crossing(),
  groups: crossing().groups.map((group) =>
    group.id === 'east'
      ? { ...group, kind: 'pedestrian', onCall: true }
      : {
          ...group,
          movements: (LANES[group.id] ?? []).map((from, link) => ({ link, from, to: 'x' })),
        },
  ),
};

/** Reads a table whose first channel is on line 3. */
export const readTable = (channels: readonly unknown[], sources: object = {}) => {
  const file = join(temporaryFolder(), 'wiring.json');
  const rows = channels.map((channel) => JSON.stringify(channel)).join(',\n');
  writeFileSync(file, `{ "sources": ${JSON.stringify(sources)},\n"channels": [\n${rows}\n] }`);
  return readWiring(file, [intersection]);
};

/** Creates the channel of one entry at time 0, and records its edges as `VALUE@TIME`. */
export const createChannel = <A extends Address>(entry: object, sources: object = {}) => {
  const [wiring] = readTable([entry], sources).channels;
  const edges: string[] = [];
  const onEdge = ({ value, atMs }: Edge) => void edges.push(`${value}@${atMs}`);
  return { channel: new Channel(wiring as ChannelWiring<A>, 0, onEdge), edges };
};
