/** Builds replicated states of one district, for tests of what clusters believe after a merge. */

import { buildEntry } from '../../../../machines/district/merge/transfer/part-entry.ts';
import { recoverState } from '../../../../machines/district/merge/transfer/recovered-state.ts';
import {
  buildParts,
  versionOf,
} from '../../../../machines/district/merge/transfer/state-transfer.ts';
import type { StoredCountdowns } from '../../../../machines/district/orders/countdowns.ts';
import {
  apply,
  initialState,
} from '../../../../machines/district/replicated-state/apply-command.ts';
import { digestOf } from '../../../../protocol/digest.ts';
import type { Intersection } from '../../../../protocol/district/district.ts';
import { NODE_FEATURES } from '../../../../protocol/district/log/features.ts';
import type { Command, State } from '../../../../protocol/district/log/log-commands.ts';
import { descriptionOf } from '../../../../protocol/district/log/roster.ts';
import { createDistrict } from '../../../../simulation/district/generated-district.ts';
import { shiftMaximumGreens } from '../../../../simulation/scenarios/maintenance.ts';

export const district = createDistrict(3);
export const [x1, x2, x3] = district.intersections as [Intersection, Intersection, Intersection];

export const run = (state: State, ...commands: Command[]): State => commands.reduce(apply, state);

export const admit = (intersection: Intersection, store: string): Command => ({
  kind: 'district.admit',
  node: intersection.node ?? '',
  store,
  intersection,
  links: [],
  features: [...NODE_FEATURES],
});

export const found = (cluster: string, ...intersections: Intersection[]): State =>
  run(
    initialState([]),
    { kind: 'term.open', leader: 'n1', origin: { cluster, term: 1 } },
    ...intersections.map((one) => admit(one, cluster)),
  );

export const toSource = (state: State, group = '') => ({ state, group, index: 9, term: 1 });
export const recover = (state: State, cluster: string): State =>
  recoverState(toSource(state), cluster);

export const change = (state: State, own: Intersection, byS: number): Command => ({
  kind: 'district.admit',
  node: own.node ?? '',
  store: 's',
  links: [],
  intersection: shiftMaximumGreens(own, byS),
  change: { id: 'c', from: digestOf(descriptionOf(state, own.id)) },
});

interface MergeOptions {
  readonly countdowns?: StoredCountdowns;
  /** With keys, tells which commands have a valid signature. */
  readonly isSigned?: (command: Command) => boolean;
  readonly lacksFiles?: boolean;
}

export const merge = (ours: State, theirs: State, options: MergeOptions = {}): State => {
  const { countdowns = {}, isSigned = () => true, lacksFiles } = options;
  const source = { ...toSource(theirs), lacksFiles };
  return buildParts(source, { countdowns }).reduce((state, part) => {
    const unverified = [...part.records, ...(state.registers?.records ?? [])]
      .filter(({ command }) => !isSigned(command))
      .map(({ id }) => id);
    const entry = buildEntry(state, { ...part, group: '', version: versionOf(source), unverified });
    return entry ? apply(state, { ...entry, timing: district.timing }) : state;
  }, ours);
};
