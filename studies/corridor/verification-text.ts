/** Describes a verification in sentences, for the terminal and for the report. */
import { pluralise } from '../../runtime/pluralise.ts';
import { GEH_LIMIT, MATCHING_SHARE_MIN } from './turning-flows.ts';
import type { SimulatedTiming, Verification } from './verification.ts';

const VERDICTS = {
  better: 'SUMO confirms a gain',
  worse: 'SUMO finds the new timing worse, so do not install it',
  unclear: 'SUMO shows no clear change',
};
/** At any moment, a few vehicles wait for a gap in which to enter the network. */
const WAITING_SHARE_USUAL = 0.005;

export const describeVerification = (verification: Verification): string[] => {
  const { before, after, seeds, actuated, verdict, delayChangePercent } = verification;
  const { mean, margin } = delayChangePercent;
  const fixed = verification.withoutActuation.length;
  const interval = margin === undefined ? '' : ` ± ${margin.toFixed(1)}`;
  const control =
    actuated.length > 0
      ? `actuated programs at ${pluralise(actuated.length, 'signal')}`
      : 'fixed-time programs';
  const compare = (format: (timing: SimulatedTiming) => string | number) =>
    `${format(before)} before and ${format(after)} after`;
  return [
    `${VERDICTS[verdict]}: the delay per trip is ${compare((one) => `${one.meanDelayS.toFixed(1)} s`)} ` +
      `(${mean > 0 ? '+' : ''}${mean.toFixed(1)}${interval} %; one hour, ` +
      `${pluralise(seeds.length, 'paired seed')}, ${control}).`,
    fixed > 0 &&
      `${pluralise(fixed, 'actuated signal')} ran on fixed times, which can overstate a gain; ` +
        '--nema simulates actuation where SUMO supports the phasing.',
    ...verification.warnings.map((warning) => `${warning}.`),
    `Of ${before.movements} turning flows, ${compare(countMatches)} are within GEH ${GEH_LIMIT} of the counts.`,
    countMatches(before) < MATCHING_SHARE_MIN * before.movements &&
      'The existing timing does not carry the counted traffic in SUMO. Check the file before you rely on this result.',
    [before, after].some((one) => one.waitingOutside > WAITING_SHARE_USUAL * one.vehicles) &&
      `Vehicles that could not enter the network: ${compare((one) => Math.round(one.waitingOutside))}.`,
    before.teleports + after.teleports > 0 &&
      `Stuck vehicles that SUMO teleported, per run: ${compare((one) => one.teleports.toFixed(1))}.`,
  ].filter((sentence) => sentence !== false);
};

export const countMatches = ({ movements, mismatches }: SimulatedTiming): number =>
  movements - mismatches.length;
