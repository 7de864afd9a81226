/**
 * What lamps show. Where no lamp driver's journal is read, as under `greenwave watch`, it is
 * inferred from the stage that the node reports: the groups of the stage are green, the others red.
 * Ambers and red clearances cannot be inferred. Lamps that flash or are dark by order show what the
 * district file says of flashing.
 */

import type { Lamp, Lamps } from '../../protocol/cabinet/lamp.ts';
import type { Group, Intersection } from '../../protocol/district/district.ts';
import { nodesOf } from '../../protocol/district/queries.ts';
import type { DistrictView } from './district-view.ts';

export interface KnownLamps {
  readonly lamps: Lamps | undefined;
  /** The lamps are inferred from a stage. */
  readonly isTold: boolean;
}

export const lampsOf = (district: DistrictView, intersection: Intersection): KnownLamps => {
  const { lamps } = district.intersections.get(intersection.id) ?? {};
  if (lamps) return { lamps, isTold: false };
  const [server = '', ...others] = nodesOf(intersection);
  const { stage: told, mode = '' } = district.nodes.get(server) ?? {};
  if (others.length === 0 && (mode === 'flash' || mode === 'dark')) {
    return { lamps: orderedLamps(intersection, mode), isTold: true };
  }
  const { stages, adaptiveStages = [] } = intersection;
  const stage = [...stages, ...adaptiveStages].find(({ id }) => id === told);
  // The stage of one node does not tell what all groups of a shared intersection show.
  if (!stage || others.length > 0) return { lamps: undefined, isTold: false };
  const lampOf = (group: string) => {
    if (stage.green.includes(group)) return 'green';
    return stage.permissive?.includes(group) ? 'greenPermissive' : 'red';
  };
  const inferred = intersection.groups.map(({ id }) => [id, lampOf(id)] as const);
  return { lamps: Object.fromEntries(inferred), isTold: true };
};

const FLASHES = { red: 'flashingRed', amber: 'flashingAmber', dark: 'dark' } as const;

/** As the lamp driver does it (`cabinet/heads.ts`). */
const orderedLamps = ({ groups }: Intersection, mode: 'flash' | 'dark'): Lamps => {
  const isDescribed = groups.some(({ flash }) => flash !== undefined);
  const lampOf = ({ kind, flash }: Group): Lamp => {
    if (mode === 'dark') return 'dark';
    if (isDescribed) return FLASHES[flash ?? 'red'];
    return kind === 'pedestrian' ? 'dark' : 'flashingAmber';
  };
  return Object.fromEntries(groups.map((group) => [group.id, lampOf(group)]));
};
