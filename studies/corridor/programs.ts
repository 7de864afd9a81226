/**
 * Converts the timing of a Synchro file into programs for its SUMO network. It takes the same way as
 * `greenwave import` and `greenwave export`, and adds right turns on red.
 */
import { exportPrograms } from '../../integrations/sumo/export/export-programs.ts';
import type { SumoProgram } from '../../integrations/sumo/signal-programs.ts';
import type { SumoNetwork } from '../../integrations/sumo/sumo-network.ts';
import { readActuation } from '../../integrations/synchro/actuation.ts';
import type { Warn } from '../../integrations/synchro/cells.ts';
import { readControllers } from '../../integrations/synchro/controllers.ts';
import { importTables } from '../../integrations/synchro/import-utdf.ts';
import type { Movement } from '../../integrations/synchro/movements.ts';
import type { Tables } from '../../integrations/synchro/tables.ts';
import type { Intersection } from '../../protocol/district/district.ts';
import type { Layout } from './layout.ts';

interface ProgramOptions {
  readonly layout: Layout;
  readonly network: SumoNetwork;
  /** The controllers that get an actuated program if SUMO can run it. Others are fixed-time. */
  readonly actuated: readonly string[];
}

export const buildPrograms = (
  tables: Tables,
  { layout, network, actuated }: ProgramOptions,
  warn: Warn,
): readonly SumoProgram[] => {
  const only = [...layout.signals.values()];
  const controllers = new Map(
    readControllers(tables)
      .filter(({ id }) => only.includes(id))
      .map((controller) => [controller.id, readActuation(tables, controller)]),
  );
  const imported = importTables(tables, { name: 'corridor', plan: tables.plan, only });
  const intersections = imported.district.intersections.map((intersection) =>
    fitMovements(intersection, controllers.get(intersection.id)?.movements ?? [], layout),
  );
  const nema = new Map([...controllers].filter(([id]) => actuated.includes(id)));
  const exported = exportPrograms(intersections, network, nema.size > 0 ? nema : undefined);
  for (const warning of [...imported.warnings, ...exported.warnings]) {
    if (controllers.has(warning.place)) warn(warning);
  }
  return exported.programs;
};

/** Omits the movements that have no lane, and marks those that may turn on red. */
const fitMovements = (
  intersection: Intersection,
  movements: readonly Movement[],
  { turns }: Layout,
): Intersection => ({
  ...intersection,
  groups: intersection.groups.map((group) => ({
    ...group,
    movements: (group.movements ?? []).flatMap((movement) => {
      const { node, heading, to } = movements[movement.link] ?? {};
      const column = turns.find(
        ({ column }) => column.node === node && column.heading === heading && column.to === to,
      )?.column;
      if (!column || column.isFree) return [];
      const turnsOnRed = column.turn === 'r' && column.allowsTurnOnRed;
      return turnsOnRed ? { ...movement, stopThenTurn: true } : movement;
    }),
  })),
});
