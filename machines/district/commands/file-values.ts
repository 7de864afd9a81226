/** Derives values for the descriptions that came from files, which no command has set. */

import { VACANT } from '../../../protocol/cluster/roster.ts';
import { digestOf } from '../../../protocol/digest.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import type { State } from '../../../protocol/district/log/log-commands.ts';
import type { Position } from '../../../protocol/district/log/registers.ts';
import { memoise } from '../../../protocol/memoise.ts';
import {
  groupByRegister,
  joinVersions,
  registerKeyOf,
  toValues,
  type Value,
} from '../registers/register-values.ts';
import { mergesOf } from './merge-records.ts';

/** Caches the digest, because a merge compares every description of the district many times. */
export const digestDescription = memoise((description: Intersection): string =>
  digestOf(description),
);

export const toFileValue = (intersection: Intersection, version: Position[] = []): Value => ({
  id: `file ${digestDescription(intersection)}`,
  command: { kind: 'district.admit', node: VACANT, store: VACANT, intersection, links: [] },
  target: ['description', intersection.id],
  version,
});

/** Returns the description that a value sets, or undefined for a retirement. */
export const toDescription = ({ command }: Value): Intersection | undefined =>
  command.kind === 'district.admit' ? command.intersection : undefined;

/**
 * Returns a value for each description that no command has set. An intersection that joined again
 * after its retirement has seen that retirement.
 */
export const listFileValues = (state: State): Value[] => {
  const registers = groupByRegister(toValues(state.registers?.records));
  const descriptions = [
    ...state.members.flatMap(({ intersection }) => intersection ?? []),
    ...mergesOf(state).disputes.map(({ description }) => description),
  ];
  const files = new Map(descriptions.map((one) => [digestDescription(one), one]));
  return [...files].flatMap(([digest, description]) => {
    const values = registers.get(registerKeyOf({ target: ['description', description.id] })) ?? [];
    const commanded = values.flatMap((value) => toDescription(value) ?? []);
    if (commanded.some((one) => digestDescription(one) === digest)) return [];
    return toFileValue(description, joinVersions(values.map(({ version }) => version)));
  });
};
