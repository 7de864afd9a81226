/**
 * Converts the timing of a Synchro file into programs for its SUMO network. It takes the same way as
 * `greenwave import` and `greenwave export`, and adds right turns on red and the numbers for event
 * logs.
 *
 * A right turn on red can fail to yield to the opposite protected left turn, because SUMO has only
 * one right of way for each pair of movements.
 */

import { exportPrograms, PRETIMED_CODE } from '../../formats/sumo/export/export-programs.ts';
import type { StreetRecord } from '../../formats/sumo/io/street-record.ts';
import { type FittedLight, fitDistrict } from '../../formats/sumo/match/fit-district.ts';
import type { SumoNetwork } from '../../formats/sumo/network/sumo-network.ts';
import type { LogNumbers } from '../../formats/sumo/programs/log-numbers.ts';
import type { SumoProgram } from '../../formats/sumo/programs/signal-programs.ts';
import { importTables } from '../../formats/synchro/import/import-utdf.ts';
import { readActuation } from '../../formats/synchro/utdf/actuation.ts';
import type { Warn } from '../../formats/synchro/utdf/cells.ts';
import type { Controller } from '../../formats/synchro/utdf/controller.ts';
import { readControllers } from '../../formats/synchro/utdf/controller-reader.ts';
import type { LaneColumn } from '../../formats/synchro/utdf/lane-column.ts';
import { defaultExitOf, type Movement } from '../../formats/synchro/utdf/movements.ts';
import type { Tables } from '../../formats/synchro/utdf/tables.ts';
import type { DistrictFile, Intersection } from '../../protocol/district/district.ts';
import { numbersOf } from '../../protocol/district/numbers.ts';
import { memoiseLatest } from '../../protocol/memoise.ts';
import { withAverageGreens } from './average-greens.ts';
import { assignZones } from './baseline-zones.ts';
import type { Layout, RoadTurn } from './layout.ts';
import { addPedestrians } from './pedestrians.ts';

interface ProgramOptions {
  readonly layout: Layout;
  readonly network: SumoNetwork;
  readonly street: StreetRecord;
  /** The controllers that get an actuated program if SUMO can run it. Others are fixed-time. */
  readonly actuated: readonly string[];
  /** Gives an actuated controller on fixed times its average greens, instead of its full splits. */
  readonly averagesGreens: boolean;
  /** States the pedestrians of the crossings, which SUMO alone ignores. */
  readonly hasPedestrians?: boolean;
}

/** Imports the signals of a layout. The result does not depend on the network, so it is cached. */
export const importSignals = memoiseLatest((layout: Layout, tables: Tables) => {
  const only = [...layout.signals.values()];
  const controllers = new Map(
    readControllers(tables)
      .filter(({ id }) => only.includes(id))
      .map((controller) => [controller.id, readActuation(tables, controller)]),
  );
  const turnsByNode = Map.groupBy(layout.turns, ({ column }) => column.node);
  const importWith = (replacements: readonly Controller[]) => {
    const imported = importTables(tables, {
      name: 'corridor',
      plan: tables.plan,
      only,
      replacements,
    });
    const intersections = imported.district.intersections.map((intersection) =>
      fitMovements(intersection, controllers.get(intersection.id)?.movements ?? [], turnsByNode),
    );
    return { imported, intersections };
  };
  return { controllers, original: importWith([]), importWith };
});

/** Converts the signals as they are, or with `replacements`, and adds nothing to their programs. */
export const draftPrograms = (
  tables: Tables,
  { layout, network, actuated }: ProgramOptions,
  replacements: readonly Controller[] = [],
) => {
  const { controllers, original, importWith } = importSignals(layout, tables);
  const { imported, intersections } = replacements.length > 0 ? importWith(replacements) : original;
  const nema = new Map([...controllers].filter(([id]) => actuated.includes(id)));
  const exported = exportPrograms(
    intersections,
    network,
    nema.size > 0 ? nema : undefined,
    controllers,
  );
  return { controllers, imported, intersections, exported };
};

/** `original` is the result of `draftPrograms` for the same options, if the caller has it. */
export const buildPrograms = (
  tables: Tables,
  options: ProgramOptions,
  warn: Warn,
  original = draftPrograms(tables, options),
): readonly SumoProgram[] => {
  const { network, averagesGreens, hasPedestrians } = options;
  const { controllers } = original;
  const fixed = original.exported.programs.flatMap(
    ({ light, type }) => (type !== 'NEMA' && controllers.get(light)) || [],
  );
  const averaged = averagesGreens ? withAverageGreens(tables, fixed) : [];
  const { imported, intersections, exported } =
    averaged.length > 0 ? draftPrograms(tables, options, averaged) : original;
  for (const warning of [...original.imported.warnings, ...exported.warnings]) {
    if (controllers.has(warning.place) && warning.code !== PRETIMED_CODE) warn(warning);
  }
  for (const { id } of averaged)
    warn({ place: id, message: 'its fixed times are the average greens of the capacity analysis' });
  const { lights } = fitDistrict(intersections, network);
  const listNumbers = createNumberLister(imported.district);
  return exported.programs.map((exportedProgram) => {
    const program = assignZones(exportedProgram, options);
    const fitted = lights.find(({ light }) => light.id === program.light);
    if (!fitted) return program;
    const numbered = { ...program, numbers: listNumbers(fitted) };
    const { intersection } = fitted;
    const controller = controllers.get(intersection.id);
    return hasPedestrians && controller
      ? addPedestrians(numbered, { tables, controller, intersection }, warn)
      : numbered;
  });
};

/** Returns a function that lists the numbers that the imported district has in its own event log. */
const createNumberLister = (district: DistrictFile) => {
  const { intersections } = numbersOf(district);
  return ({ intersection: { id }, heads }: FittedLight): LogNumbers => {
    const groups = intersections.get(id)?.groups;
    const device = district.intersections.find((one) => one.id === id)?.number;
    const phases = Array.from(
      { length: Math.max(...heads.keys()) + 1 },
      (_, link) => groups?.get(heads.get(link)?.group ?? '') ?? 0,
    );
    return { ...(device !== undefined && { device }), phases };
  };
};

/**
 * Gives each signal group the turns of the layout that it controls. A turn without phases follows
 * the movement whose lane it shares.
 */
const fitMovements = (
  intersection: Intersection,
  movements: readonly Movement[],
  turnsByNode: ReadonlyMap<string, readonly RoadTurn[]>,
): Intersection => {
  const findLink = ({ node, heading, to }: LaneColumn) =>
    movements.findIndex((one) => one.node === node && one.heading === heading && one.to === to);
  const controlled = [...new Set(movements.map(({ node }) => node))]
    .flatMap((node) => turnsByNode.get(node) ?? [])
    .filter(({ column }) => !column.isFree)
    .map(({ column, from, lanes }) => {
      const sharing = lanes.flatMap((lane) => from.lanes[lane]?.movements ?? []);
      return { column, link: [column, ...sharing].map(findLink).find((link) => link >= 0) };
    });
  const groups = intersection.groups.map((group) => ({
    ...group,
    movements: (group.movements ?? []).flatMap((movement) =>
      controlled
        .filter(({ link }) => link === movement.link)
        .map(({ column }) => ({
          ...movement,
          to: `${column.node}.${defaultExitOf(column)}-${column.to}`,
          direction: column.turn,
          ...(column.turn === 'r' && column.allowsTurnOnRed && { stopThenTurn: true }),
        })),
    ),
  }));
  return { ...intersection, groups };
};
