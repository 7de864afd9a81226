/** Describes a verification in sentences, for the terminal and for the report. */

import { pluralise } from '../../runtime/pluralise.ts';
import { isSignificant } from '../comparison/statistics.ts';
import { describeUnservedCounts } from '../comparison/unserved-counts.ts';
import { GEH_LIMIT, MATCHING_SHARE_MIN } from './turning-flows.ts';
import type { SimulatedTiming, Verification } from './verification.ts';

const RISKS = [
  ['dilemmaDrivers', 'drivers in the dilemma zone'],
  ['caughtChanges', 'changes that catch a turn'],
] as const;

/** Names the risks that rise beyond chance. */
const listRisenRisks = ({ risks }: Verification): string[] =>
  RISKS.flatMap(([key, name]) => {
    const change = risks[key]?.change;
    return change && change.mean > 0 && isSignificant(change) ? name : [];
  });

/** True if the delay or a risk rises beyond chance. */
export const findsClearLoss = (verification: Verification): boolean =>
  verification.verdict === 'worse' || listRisenRisks(verification).length > 0;

/** A timing must earn its installation, so more delay counts even if it is not significant. */
export const findsLoss = (verification: Verification): boolean =>
  verification.delayChangePercent.mean > 0 || findsClearLoss(verification);

const describeVerdict = (verification: Verification, isForced: boolean): string => {
  const risen = listRisenRisks(verification).join(' and ');
  if (risen)
    return isForced
      ? `SUMO finds that meeting the limits adds ${risen}`
      : `SUMO finds more ${risen} with the timing of the search, so the existing timing is kept`;
  if (verification.verdict === 'better') return 'SUMO confirms a gain';
  if (isForced && verification.verdict === 'worse')
    return 'SUMO finds that meeting the limits adds delay';
  return findsLoss(verification) && !isForced
    ? 'SUMO finds more delay with the timing of the search, so the existing timing is kept'
    : 'SUMO shows no clear change';
};

/** At any moment, a few vehicles wait for a gap in which to enter the network. */
const WAITING_SHARE_USUAL = 0.005;

/** A prediction may lie this many percentage points outside the confidence interval. */
const TOLERANCE_POINTS = 4;

const formatChange = (percent: number) => `${percent > 0 ? '+' : ''}${percent.toFixed(1)}`;

const formatEstimate = ({ delayChangePercent: { mean, margin } }: Verification) =>
  `${formatChange(mean)}${margin === undefined ? '' : ` ± ${margin.toFixed(1)}`} %`;

/** Returns a sentence if SUMO does not confirm a predicted gain, or finds a change of another size. */
export const describeDisagreement = (
  verification: Verification,
  predictedPercent: number,
): string | undefined => {
  const {
    verdict,
    delayChangePercent: { mean, margin = 0 },
  } = verification;
  const isSameDirection = predictedPercent < 0 ? verdict === 'better' : verdict !== 'better';
  return isSameDirection && Math.abs(predictedPercent - mean) <= margin + TOLERANCE_POINTS
    ? undefined
    : `SUMO disagrees with the prediction: the delay changes by ${formatEstimate(verification)} in the simulation, and by ${formatChange(predictedPercent)} % in the analysis.`;
};

const nameSignals = (ids: readonly string[]) =>
  `${ids.length > 1 ? 'signals' : 'signal'} ${ids.join(', ')}`;

/** With `isForced`, a limit or a crossing required the new timing, so it may well be worse. */
export const describeVerification = (
  verification: Verification,
  { isForced = false } = {},
): string[] => {
  const { before, after, seeds, actuated, withoutActuation, isFixedTime } = verification;
  const finding = describeVerdict(verification, isForced);
  const fixed = nameSignals(withoutActuation);
  const control =
    actuated.length > 0
      ? `actuated programs at ${pluralise(actuated.length, 'signal')}`
      : 'fixed-time programs';
  const compare = (format: (timing: SimulatedTiming) => string | number) =>
    `${format(before)} before and ${format(after)} after`;
  return [
    `${finding}: the delay per trip is ${compare((one) => `${one.meanDelayS.toFixed(1)} s`)} ` +
      `(${formatEstimate(verification)}; one hour, ` +
      `${pluralise(seeds.length, 'paired seed')}, ${control}).`,
    ...RISKS.map(([key, name]) => {
      const counts = verification.risks[key];
      return (
        counts !== undefined &&
        `SUMO counts ${counts.before.mean.toFixed(0)} ${name} an hour before, and ${counts.after.mean.toFixed(0)} after.`
      );
    }),
    ...describeUnservedCounts(before.unservedCounts),
    withoutActuation.length > 0 &&
      (isFixedTime
        ? `With --fixed-time, ${fixed} ran without actuation, which can overstate a gain.`
        : `SUMO cannot actuate ${fixed}, and ran the average greens as fixed times instead, which can overstate a gain.`),
    verification.withoutTurnsOnRed.length > 0 &&
      `SUMO’s actuated controllers allow no turns on red, so right turns at ${nameSignals(verification.withoutTurnsOnRed)} wait longer than in the analysis.`,
    ...verification.warnings.map((warning) => `${warning}.`),
    `Of ${before.movements} turning flows, ${compare(countMatches)} are within GEH ${GEH_LIMIT} of the counts.`,
    countMatches(before) < MATCHING_SHARE_MIN * before.movements &&
      !before.unservedCounts?.length &&
      'The existing timing does not carry the counted traffic in SUMO. Check the file before you rely on this result.',
    [before, after].some((one) => one.waitingOutside > WAITING_SHARE_USUAL * one.vehicles) &&
      `Vehicles that could not enter the network: ${compare((one) => Math.round(one.waitingOutside))}.`,
    before.teleports + after.teleports > 0 &&
      `Stuck vehicles that SUMO teleported, per run: ${compare((one) => one.teleports.toFixed(1))}.`,
  ].filter((sentence) => sentence !== false);
};

export const countMatches = ({ movements, mismatches }: SimulatedTiming): number =>
  movements - mismatches.length;
