/** Gives the crossings of a program the pedestrians of the Synchro file, one for each `PedCalls`. */

import { findCrossingGroup } from '../../formats/sumo/import/on-call-crossings.ts';
import type { SumoProgram } from '../../formats/sumo/programs/signal-programs.ts';
import { listUsedCrossings } from '../../formats/sumo/programs/used-crossings.ts';
import { readCalls } from '../../formats/synchro/utdf/calls.ts';
import type { Warn } from '../../formats/synchro/utdf/cells.ts';
import type { Controller } from '../../formats/synchro/utdf/controller.ts';
import type { Tables } from '../../formats/synchro/utdf/tables.ts';
import type { NumberedIntersection } from '../../protocol/district/district.ts';

interface Signal {
  readonly tables: Tables;
  readonly controller: Controller;
  readonly intersection: NumberedIntersection;
}

export const addPedestrians = (
  program: SumoProgram,
  { tables, controller, intersection }: Signal,
  warn: Warn,
): SumoProgram => {
  const { crossings } = program.stated ?? {};
  if (!crossings) return program;
  const perHourByPhase = readCalls(tables, controller, warn).pedestriansPerHour;
  const counted = crossings.map((crossing, k) => {
    const { number = 0 } = findCrossingGroup(intersection.groups, crossing) ?? {};
    const pedestriansPerHour = perHourByPhase.get(number);
    // A crossing that runs twice in a cycle is stated twice.
    const isFirst = crossings.findIndex(({ id }) => id === crossing.id) === k;
    return pedestriansPerHour && isFirst ? { ...crossing, pedestriansPerHour } : crossing;
  });
  const result = { ...program, stated: { ...program.stated, crossings: counted } };
  const used = listUsedCrossings(result).map(({ id }) => id);
  for (const { id, pedestriansPerHour } of counted) {
    if (!pedestriansPerHour || used.includes(id)) continue;
    const message = `crossing ${id} has no vehicle green of its own that SUMO could hold, so neither side of a study has its pedestrians`;
    warn({ place: controller.id, message });
  }
  return result;
};
