/** Retimes a street of a Synchro file, and lets SUMO judge the result in each direction. */

import type { SynchroInput } from '../../formats/synchro/synchro-input.ts';
import type { EndToEnd } from '../../studies/drive/summary/output-figures.ts';
import {
  summariseUtdfRetiming,
  type UtdfSummary,
} from '../../studies/retime-synchro/output/summary.ts';
import { retimeUtdf } from '../../studies/retime-synchro/retime-utdf.ts';
import {
  type Verification,
  type VerificationOptions,
  verifyInSumo,
} from '../../studies/scenario/verification.ts';

export interface Judgement {
  readonly summary: UtdfSummary;
  readonly verification: Verification;
}

type Figure = 'meanStops' | 'meanTripS';
/** The first signal of one direction, or undefined for both directions. */
type Start = string | undefined;

/** The rise in the stops or the travel time of a direction that a retiming should not exceed. */
export const RISE_PERCENT_MAX = 10;

/** Returns undefined, and simulates nothing, if the existing timing is kept. */
export const judgeRetiming = async (
  input: SynchroInput,
  options: VerificationOptions,
): Promise<Judgement | undefined> => {
  const retiming = retimeUtdf(input, { name: 'street' });
  const summary = summariseUtdfRetiming(retiming);
  if (summary.outcome === 'nothing-better') return undefined;
  const timings = { before: input.tables, after: retiming.tables, ids: input.ids };
  return { summary, verification: await verifyInSumo(timings, options) };
};

/** The first direction of a street starts at its first signal, unless it is a one-way street. */
export const listDirections = ({ summary, verification }: Judgement) => {
  const street = summary.streets.find(({ isMain }) => isMain);
  const starts = [street?.signals[0], street?.signals.at(-1)];
  const all = (street?.directions ?? []).map(({ name }, k) => ({ name, start: starts[k] }));
  return [...all, { name: 'both', start: undefined }].filter(({ start }) =>
    [verification.before, verification.after].every(
      (side) => selectTrips(side.endToEndBySeed, start).length === verification.seeds.length,
    ),
  );
};

const selectTrips = (bySeed: readonly EndToEnd[] = [], start: Start) =>
  bySeed.flatMap((both): Pick<EndToEnd, Figure>[] =>
    start === undefined ? [both] : both.directions.filter(({ from }) => from === start),
  );

export const listValues = (side: Verification['before'], start: Start, figure: Figure) =>
  selectTrips(side.endToEndBySeed, start).map((trips) => trips[figure]);
