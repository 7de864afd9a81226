/** The point of a controller's cycle to which its offset refers (`Referenced To` in [Timeplans]). */

import {
  changeOf,
  selectPhases,
  wrapToCycle,
} from '../../../machines/signals/timing-search/model/phases.ts';
import { type Cells, integers, readCells, type Warn } from './cells.ts';
import type { Controller } from './controller.ts';
import type { Phase } from './phases.ts';
import type { Tables } from './tables.ts';

const greenOf = (phase: Phase) => phase.splitS - changeOf(phase);

/**
 * The events by their code, each with its time within a phase. Of two reference phases, code 0 uses
 * the later one. For the start of red, Synchro's files have the end of the red clearance.
 */
const EVENTS = [
  { name: 'start of green', which: 'later', timeOf: () => 0 },
  { name: 'start of yellow', which: 'earlier', timeOf: greenOf },
  { name: 'end of all-red', which: 'earlier', timeOf: ({ splitS }: Phase) => splitS },
  { name: 'start of green', which: 'earlier', timeOf: () => 0 },
  {
    name: 'start of flashing don’t walk',
    which: 'earlier',
    timeOf: (phase: Phase) => greenOf(phase) - phase.flashingDontWalkS,
  },
] as const;
const ROUNDING_S = 0.25;

export interface OffsetReference {
  /** Such as `start of yellow of phase 2`. */
  readonly description: string;
  /** Shifts the local cycle of a new timing so that it starts at the reference point. */
  align(timed: Controller): Controller;
}

type Timing = Pick<Controller, 'control' | 'cycleS' | 'phases' | 'referencePhases'>;

/** Reads the event, and finds the phases to which it applies. `cells` are those of [Timeplans]. */
const readEvent = ({ control, referencePhases, phases }: Timing, cells: Cells) => {
  const read: Cells['expected'] = control === 'actuated' ? cells.optional : cells.expected;
  const code = read(
    'Referenced To',
    integers(0, EVENTS.length - 1),
    'its offset refers to the start of green',
  );
  const { name, which, timeOf } = EVENTS[code ?? 0] ?? EVENTS[0];
  const earliest = phases.toSorted((a, b) => a.startS - b.startS).slice(0, 1);
  const numbers =
    referencePhases.length > 0 ? referencePhases : earliest.map(({ number }) => number);
  const findPointS = ({ phases: timed, cycleS }: Timing) => {
    const own = selectPhases(timed, numbers);
    // Times count from the start of the barrier, so that the end of the cycle cannot reorder them.
    const ring = timed.filter((one) => one.barrier === own[0]?.barrier && one.ring === own[0].ring);
    const originS = (ring.sort((a, b) => a.position - b.position)[0]?.startS ?? 0) - ROUNDING_S;
    const timesS = own.map((phase) => wrapToCycle(phase.startS - originS, cycleS) + timeOf(phase));
    return originS + (which === 'later' ? Math.max(...timesS) : Math.min(...timesS));
  };
  return { name, which, numbers, findPointS };
};

/** Returns the local time of the point to which the offset refers. */
export const findReferencePointS = (timing: Timing, cells: Cells): number =>
  readEvent(timing, cells).findPointS(timing);

/**
 * If the file's local cycle does not start at the stated point, the distance between the two is
 * kept and described, so that the offset means the same before and after.
 */
export const readOffsetReference = (
  tables: Tables,
  controller: Controller,
  warn: Warn,
): OffsetReference => {
  const { id, referencePhases } = controller;
  const cells = readCells(
    tables,
    { table: 'Timeplans', node: id, records: tables.timeplans.get(id), key: 'data' },
    warn,
  );
  const { name, which, numbers, findPointS } = readEvent(controller, cells);
  const halfS = controller.cycleS / 2;
  const distanceS = wrapToCycle(findPointS(controller) + halfS, controller.cycleS) - halfS;
  const leadS = Math.abs(distanceS) > ROUNDING_S ? Math.round(distanceS * 10) / 10 : 0;
  const prefix =
    leadS === 0 ? '' : `point ${Math.abs(leadS)} s ${leadS > 0 ? 'before' : 'after'} the `;
  const suffix = numbers.length > 1 ? `, whichever is ${which}` : '';
  const description = `${prefix}${name} of phase ${numbers.join(' or ')}${suffix}`;
  if (controller.control !== 'actuated' && (leadS !== 0 || referencePhases.length === 0)) {
    cells.warn(
      'has phase times that do not fit its Referenced To and Reference Phase',
      `check the offset, which refers to the ${description}`,
    );
  }
  return {
    description,
    align: (timed) => {
      const { cycleS, offsetS } = timed;
      const shiftS = findPointS(timed) - leadS;
      return {
        ...timed,
        // Controllers take offsets in whole seconds.
        offsetS: wrapToCycle(Math.round(wrapToCycle(offsetS + shiftS, cycleS)), Math.ceil(cycleS)),
        phases: timed.phases.map((phase) => ({
          ...phase,
          startS: wrapToCycle(phase.startS - shiftS, cycleS),
        })),
      };
    },
  };
};
