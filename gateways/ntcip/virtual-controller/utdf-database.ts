/** Programs a virtual controller with the timing of one intersection of a Synchro UTDF file. */
import type { JunctionMovement } from '../../../formats/sumo/junction-scenario.ts';
import { integers, readCells, type Warn } from '../../../formats/synchro/utdf/cells.ts';
import type { Controller } from '../../../formats/synchro/utdf/controller.ts';
import { readControllers } from '../../../formats/synchro/utdf/controller-reader.ts';
import { VOLUMES } from '../../../formats/synchro/utdf/lanes.ts';
import {
  formatMovement,
  LANE_COUNTS,
  type Movement,
} from '../../../formats/synchro/utdf/movements.ts';
import { type Phase, RECALL, readPhaseCells } from '../../../formats/synchro/utdf/phases.ts';
import { readTables, SynchroError, type Tables } from '../../../formats/synchro/utdf/tables.ts';
import { changeOf, wrapToCycle } from '../../../machines/signals/timing-search/model/phases.ts';
import {
  assignChannels,
  type ControllerDatabase,
  defaultDatabase,
  type Pattern,
  type PhaseTiming,
} from './database.ts';

const IDS_LISTED_MAX = 20;
const PASSAGE_DEFAULT_S = 3;
const MPH_PER_KMH = 0.621371;

export interface UtdfIntersection {
  readonly id: string;
  /** The Synchro nodes that the controller serves. */
  readonly nodes: readonly string[];
  readonly database: ControllerDatabase;
  readonly movements: readonly JunctionMovement[];
  /** The place of each vehicle detector: a movement, and one of its lanes counted from the right. */
  readonly detectors: readonly { readonly movement: JunctionMovement; readonly lane: number }[];
}

/**
 * Reads one controller. Each lane gets a stop-line detector, and each movement with several
 * protected phases gets an overlap. Throws `SynchroError` if the file is damaged.
 */
export const readUtdfIntersection = (
  text: string,
  id: string,
  warn: Warn = () => {},
): UtdfIntersection => {
  const tables = selectController(readTables(text), id);
  const [controller] = readControllers(tables, warn);
  if (!controller?.phases.length) throw new SynchroError(`node ${id} has no timed phases`);
  const movements = controller.movements.map((one) => readTraffic(tables, one, warn));
  const phases = controller.phases
    .toSorted((a, b) => a.barrier - b.barrier || a.position - b.position)
    .map((phase) => convertPhase(tables, controller, phase, warn));
  const hasOwnLanes = (phase: number) => movements.some((m) => m.lanes > 0 && phaseOf(m) === phase);
  const detectors = movements.flatMap((movement) => {
    const length = movement.lanes || Number(!hasOwnLanes(phaseOf(movement)));
    return Array.from({ length }, (_, lane) => ({ movement, lane }));
  });
  const included = movements.map((one) => one.protectedPhases).filter(({ length }) => length > 1);
  const overlaps = [...new Map(included.map((list) => [list.join(), list])).values()];
  const patterns = controller.control === 'actuated' ? [] : [convertPattern(controller)];
  const database = defaultDatabase({
    phases,
    overlaps,
    patterns,
    channels: assignChannels(phases, overlaps),
    vehicleDetectors: detectors.map(({ movement }) => phaseOf(movement)),
    pedestrianDetectors: phases.filter(({ walkS }) => walkS > 0).map(({ number }) => number),
    preempts: [findCoordinatedPhases(controller)],
    localPattern: patterns.length,
  });
  return { id, nodes: controller.nodes, database, movements, detectors };
};

/** Drops the other controllers, so that their mistakes do not matter. */
const selectController = (tables: Tables, id: string): Tables => {
  const [timeplan, phases] = [tables.timeplans.get(id), tables.phases.get(id)];
  if (timeplan && phases) {
    return { ...tables, timeplans: new Map([[id, timeplan]]), phases: new Map([[id, phases]]) };
  }
  const ids = [...tables.phases.keys()];
  const listed = [...ids.slice(0, IDS_LISTED_MAX), ...(ids.length > IDS_LISTED_MAX ? ['…'] : [])];
  throw new SynchroError(`node ${id} has no controller; choose one of ${listed.join(', ')}`);
};

const phaseOf = ({ protectedPhases, permittedPhases }: JunctionMovement): number =>
  protectedPhases[0] ?? permittedPhases[0] ?? 0;

const readTraffic = (tables: Tables, movement: Movement, warn: Warn): JunctionMovement => {
  const { node, heading } = movement;
  const column = formatMovement(movement);
  const cellsOf = (table: 'Lanes' | 'Links', key: string) => {
    const records = (table === 'Lanes' ? tables.lanes : tables.links).get(node);
    return readCells(tables, { table, node, records, key, label: key.toUpperCase() }, warn);
  };
  const lanes = cellsOf('Lanes', column.toLowerCase());
  const speed = cellsOf('Links', heading).required('Speed', { min: 1, max: 200 });
  const isMetric = tables.number(tables.settings.get('metric')?.get('data')) === 1;
  return {
    column,
    upNode: movement.from,
    destNode: movement.to,
    protectedPhases: movement.protectedBy,
    permittedPhases: movement.permittedBy,
    lanes: lanes.optional('Lanes', LANE_COUNTS) ?? 0,
    volumePerHour: lanes.optional('Volume', VOLUMES) ?? 0,
    speedMph: isMetric ? speed * MPH_PER_KMH : speed,
  };
};

const convertPhase = (
  tables: Tables,
  { id, control }: Controller,
  phase: Phase,
  warn: Warn,
): PhaseTiming => {
  const { number, ring, barrier, minGreenS, walkS } = phase;
  const cells = readPhaseCells(tables, { id, number }, warn);
  const isMaximum = control === 'fixed' || phase.recall === RECALL.maximum;
  const hasPedRecall = phase.recall === RECALL.pedestrian || phase.recall === RECALL.restInWalk;
  const recall = phase.recall === RECALL.none ? 'none' : 'minimum';
  return {
    number,
    ring,
    barrier,
    minGreenS,
    maxGreenS: Math.max(minGreenS, phase.splitS - changeOf(phase)),
    passageS: phase.gapS ?? PASSAGE_DEFAULT_S,
    yellowS: phase.amberS,
    redClearS: phase.redClearanceS,
    walkS,
    pedClearS: phase.flashingDontWalkS,
    recall: isMaximum ? 'maximum' : recall,
    hasPedRecall: walkS > 0 && (hasPedRecall || control === 'fixed'),
    restsInWalk: phase.recall === RECALL.restInWalk,
    isDualEntry: cells.optional('DualEntry', integers(0, 1)) === 1,
  };
};

/** Returns the reference phases that can run together, or else the phase with the longest split. */
const findCoordinatedPhases = ({ phases, referencePhases }: Controller): number[] => {
  const references = phases.filter(({ number }) => referencePhases.includes(number));
  const [first] = references.length ? references : phases.toSorted((a, b) => b.splitS - a.splitS);
  const others = references.filter((p) => p.barrier === first?.barrier && p.ring !== first.ring);
  return [first ?? [], others].flat().map(({ number }) => number);
};

const convertPattern = (controller: Controller): Pattern => {
  const { phases, cycleS, offsetS } = controller;
  const coordinatedPhases = findCoordinatedPhases(controller);
  const starts = phases.filter((p) => coordinatedPhases.includes(p.number)).map((p) => p.startS);
  // The starts are less than half a cycle apart, but may lie on both sides of the cycle's end.
  const firstS = starts.find((s) => starts.every((t) => wrapToCycle(t - s, cycleS) <= cycleS / 2));
  return {
    number: 1,
    cycleS,
    offsetS: wrapToCycle(offsetS + (firstS ?? 0), cycleS),
    splitsS: Object.fromEntries(phases.map(({ number, splitS }) => [number, splitS])),
    coordinatedPhases,
    isMaxInhibited: phases.every(
      (phase) => phase.isForcedOffByClock || coordinatedPhases.includes(phase.number),
    ),
  };
};
