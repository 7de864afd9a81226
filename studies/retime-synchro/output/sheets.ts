/** The rows of the controller sheet, for its CSV file and for the report. */
import {
  ACTUATION_ROWS,
  type PhaseRows,
  SAFETY_ROWS,
  type SheetCell,
  tabulatePhases,
} from '../../../protocol/district/phase-settings.ts';
import type { PhaseSummary } from './phase-summary.ts';
import { labelSignal, type SignalSummary, type UtdfSummary } from './summary.ts';
import { joinPhases } from './warnings.ts';

export type PhaseRow = keyof typeof PHASE_ROWS;

const FORCE_OFF_LABELS = { coordinated: 'Coord.', fixed: 'Fixed', floating: 'Float' };

export const PHASE_ROWS = {
  Phase: ({ number }) => number,
  Movements: ({ movements }) => movements.join(' '),
  'Barrier, ring, position': ({ barrier, ring, position }) => `B${barrier} R${ring} P${position}`,
  'Split before (s)': ({ splitS }) => splitS.before,
  'Split after (s)': ({ splitS }) => splitS.after,
  'Minimum split (s)': ({ minimumSplitS }) => minimumSplitS,
  ...SAFETY_ROWS,
  'Average green before (s)': ({ averageGreenS }) => averageGreenS.before.toFixed(1),
  'Average green after (s)': ({ averageGreenS }) => averageGreenS.after.toFixed(1),
  'Maximum green (s)': ({ maxGreenS }) => maxGreenS,
  'Start of green, local (s)': ({ startS, forceOff }) => forceOff && startS,
  'Force-off, local (s)': ({ forceOff }) => forceOff?.localS,
  'Force-off, system (s)': ({ forceOff }) => forceOff?.systemS,
  'Force-off mode': ({ forceOff }) => forceOff?.mode && FORCE_OFF_LABELS[forceOff.mode],
  ...ACTUATION_ROWS,
  'Dual entry': ({ recall, hasDualEntry }) => recall && (hasDualEntry ? 'Yes' : 'No'),
} satisfies PhaseRows<PhaseSummary>;

/** A phase that starts early would otherwise max out before its force-off, like a floating one. */
export const describeInhibitedMaximums = ({ phases }: SignalSummary): string[] =>
  joinPhases(
    phases.flatMap(({ number, forceOff }) =>
      forceOff?.inhibitsMaximum ? { phase: number, message: '' } : [],
    ),
  ).map(
    (names) =>
      `Inhibit the maximum of ${names} during coordination (Inhibit Max). Otherwise a phase that starts early ends at its maximum green, before its fixed force-off.`,
  );

export const describeStatus = ({ kept }: SignalSummary): string =>
  kept ? `Unchanged: ${kept.message}` : 'Retimed';

/**
 * One block for each controller, followed by an empty row. A block goes to the cabinet without the
 * report, so each retimed one repeats `objection`, which is a reason not to install the timing.
 */
export const buildControllerSheet = (
  { signals, skipped, plan, lostCoordination, warnings }: UtdfSummary,
  objection?: string,
): SheetCell[][] => {
  const listWarnings = (id: string, nodes: readonly string[] = []) =>
    warnings
      .filter(({ location }) => location === id || nodes.includes(location))
      .map(({ location, message }) => [
        'Warning',
        location === id ? message : `node ${location}: ${message}`,
      ]);
  const analysed = signals.flatMap((signal) => [
    [labelSignal(signal)],
    ['Status', describeStatus(signal)],
    ...(objection && !signal.kept ? [['Warning', objection]] : []),
    ...(plan === undefined ? [] : [['Timing plan', plan]]),
    ['Setting', 'Before', 'After'],
    ['Cycle (s)', signal.cycleS.before, signal.cycleS.after],
    ['Offset (s)', signal.offsetS.before, signal.offsetS.after],
    ['Offset reference', signal.offsetReference],
    ...tabulatePhases(PHASE_ROWS, signal.phases),
    ...describeInhibitedMaximums(signal).map((text) => ['Note', text]),
    ...signal.unmetLimits.map(({ message }) => ['Check', `a limit is not met: ${message}`]),
    ...joinPhases(signal.flags).map((text) => ['Check', text]),
    ...lostCoordination
      .filter((one) => one.with === signal.id)
      .map((one) => ['Check', `coordination is lost with ${labelSignal(one)}: ${one.cause}`]),
    ...listWarnings(signal.id, signal.nodes),
    [],
  ]);
  const others = skipped.flatMap((id) => [
    [labelSignal({ id, name: '' })],
    ['Status', 'Unchanged: it cannot be analysed'],
    ...listWarnings(id),
    [],
  ]);
  return [...analysed, ...others];
};
