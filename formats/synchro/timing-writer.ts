/**
 * Writes new cycles, splits, offsets and phase orders into the text of a UTDF file. Only their cells
 * change, so that the file keeps its layout and everything that Greenwave does not read.
 */

import { changeOf, wrapToCycle } from '../../machines/signals/timing-search/model/phases.ts';
import { roundToMs } from '../../protocol/arithmetic.ts';
import { createCellEditor } from './cell-editor.ts';
import type { Controller } from './utdf/controller.ts';
import type { Phase } from './utdf/phases.ts';
import type { Row } from './utdf/records.ts';
import { SynchroError, type Tables } from './utdf/tables.ts';

/**
 * `tables` must be those of `text`. Throws `SynchroError` if a cell also belongs to another timing
 * plan.
 */
export const writeTimings = (
  text: string,
  tables: Tables,
  controllers: readonly Controller[],
): string => {
  const editor = createCellEditor(text, tables);
  const write = (row: Row | undefined, column: string, value: number) => {
    const location = row && tables.locate(row);
    if (!location || !row.has(column) || tables.number(row.get(column)) === value) return;
    if (tables.plans.length > 1 && !row.has('planid')) {
      throw new SynchroError(
        `line ${location.line + 1} holds the timing of several plans; export plan ${tables.plan} into a file of its own`,
      );
    }
    editor.write(row, column, value);
  };
  for (const controller of controllers) {
    const { id, cycleS, offsetS, phases } = controller;
    write(tables.timeplans.get(id)?.get('cyclelength'), 'data', cycleS);
    write(tables.timeplans.get(id)?.get('offset'), 'data', offsetS);
    for (const phase of phases) {
      for (const [record, value] of Object.entries(
        computePhaseRecords(tables, controller, phase),
      )) {
        write(tables.phases.get(id)?.get(record), `d${phase.number}`, value);
      }
    }
  }
  return editor.toText();
};

const computePhaseRecords = (tables: Tables, { id, cycleS, offsetS }: Controller, phase: Phase) => {
  const read = (record: string) =>
    tables.number(tables.phases.get(id)?.get(record)?.get(`d${phase.number}`));
  const greenS = roundToMs(phase.splitS - changeOf(phase));
  // A type 170 controller yields some phases before their pedestrian clearance.
  const yieldsEarly =
    read('yield') !== read('yield170') || read('localyield') !== read('localyield170');
  const yield170S = greenS - (yieldsEarly ? phase.flashingDontWalkS : 0);
  const local = (seconds: number) => wrapToCycle(phase.startS + seconds, cycleS);
  return {
    brp: 100 * phase.barrier + 10 * phase.ring + phase.position,
    maxgreen: greenS,
    actgreen: greenS,
    start: local(offsetS),
    end: local(offsetS + phase.splitS),
    yield: local(offsetS + greenS),
    yield170: local(offsetS + yield170S),
    localstart: local(0),
    localyield: local(greenS),
    localyield170: local(yield170S),
  };
};
