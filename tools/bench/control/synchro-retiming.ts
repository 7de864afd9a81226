/** Measures the rows of the table on `greenwave retime UTDF.csv`. */
import { MATCHING_SHARE_MIN } from '../../../studies/scenario/turning-flows.ts';
import type { VerificationOptions } from '../../../studies/scenario/verification.ts';
import { countMatches } from '../../../studies/scenario/verification-text.ts';
import { judgeRetiming, listDirections, listValues } from '../../synchro/judgement.ts';
import type { Corridor } from './networks.ts';
import type { Row } from './results.ts';
import { readCorridor } from './scenarios.ts';
import { SYNCHRO_TABLE } from './table-list.ts';

export const SYNCHRO_SEED_COUNT = 5;

/** Returns only a row without figures if `retime` keeps the existing timing. */
export const measureRetiming = async (
  corridor: Corridor,
  data: string,
  options: VerificationOptions,
): Promise<Row[]> => {
  const input = await readCorridor(corridor, data);
  const judgement = await judgeRetiming(input, options);
  if (!judgement)
    return [{ table: SYNCHRO_TABLE, network: corridor.name, control: 'Existing', figures: {} }];
  const { summary, verification } = judgement;
  const starts = listDirections(judgement).flatMap(({ start }) => start ?? []);
  const isOverloaded = Boolean(verification.before.unservedCounts?.length);
  const createRow = (control: string, side: typeof verification.before, extra: object): Row => {
    const directions = starts.flatMap((start, k) => {
      const direction = k === 0 ? 'forward' : 'backward';
      return [
        [`${direction}Stops`, listValues(side, start, 'meanStops')],
        [`${direction}TripS`, listValues(side, start, 'meanTripS')],
      ];
    });
    // An overload explains missing traffic, and the table marks it.
    const reproducesCounts =
      isOverloaded || countMatches(side) >= MATCHING_SHARE_MIN * side.movements;
    return {
      table: SYNCHRO_TABLE,
      network: corridor.name,
      control,
      figures: { delayS: side.delaysBySeedS, ...Object.fromEntries(directions), ...extra },
      unservedCounts: side.unservedCounts?.length ? side.unservedCounts : undefined,
      problem: reproducesCounts ? undefined : 'the simulation does not reproduce the counts',
    };
  };
  const existing = createRow('Existing', verification.before, {
    fixedTimeSignals: [input.ids.length - verification.actuated.length],
  });
  const predictedChangePercent = [summary.delayS?.changePercent ?? 0];
  return [existing, createRow('Retimed', verification.after, { predictedChangePercent })];
};
