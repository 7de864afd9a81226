/**
 * Converts a UTDF file, Synchro's format for street networks and signal timing, into a district.
 * Each controller becomes one intersection, and each timing plan becomes a district plan.
 */
import type { ReportActivity } from '../../../protocol/activity.ts';
import {
  CITY_INTERSECTIONS_MAX,
  type NumberedIntersection,
} from '../../../protocol/district/district.ts';
import { INTERSECTION_NUMBER_MAX } from '../../../protocol/district/number-limits.ts';
import {
  buildImportedDistrict,
  type DistrictNameOptions,
  type ImportedDistrict,
  type Warning,
} from '../../import/imported-district.ts';
import type { Warn } from '../utdf/cells.ts';
import { type Controller, isActuated } from '../utdf/controller.ts';
import { readControllers } from '../utdf/controller-reader.ts';
import { createRefusal, listingAllDefects } from '../utdf/defects.ts';
import { findGreenConflicts } from '../utdf/green-conflicts.ts';
import { formatMovement } from '../utdf/movements.ts';
import { readStreets, readUnits, type Streets } from '../utdf/streets.ts';
import { readTables, SynchroError, type Tables } from '../utdf/tables.ts';
import { findUnreadColumns } from '../utdf/unread-columns.ts';
import { assignDetectors } from './detector-assignments.ts';
import { listDetectorLengths } from './detector-lengths.ts';
import { convertController } from './intersection.ts';
import { readSignalisedLanes, startOnLanes } from './lanes.ts';
import { findLinks } from './links.ts';
import {
  buildSharedGroups,
  type ControllerVersion,
  choosePlannedControl,
  findStreetDifferences,
} from './shared-settings.ts';
import type { PhasedGroup } from './signal-groups.ts';
import { findTimelineProblem } from './timeline.ts';
import {
  buildPlan,
  findDifferingTimes,
  type LaterPlan,
  listTimingPlans,
  locatePlan,
  makeIdsUnique,
  readLaterPlans,
  type TimingPlan,
  withLongestTimes,
} from './timing-plans.ts';
import { findUnsupportedFeatures } from './unsupported-features.ts';

export interface UtdfOptions extends DistrictNameOptions {
  /** If set, only this timing plan is imported. By default, all plans are. */
  readonly plan?: string | undefined;
  /** If set, only the controllers with these ids are imported. */
  readonly only?: readonly string[];
  /**
   * The timing plans of this file, followed by those of other files for the same network. Default:
   * the plans of this file, of which one without an id is named after the district.
   */
  readonly plans?: readonly TimingPlan[] | undefined;
  /** True if a timetable will start the plans, so that the signals must follow even a single one. */
  readonly isScheduled?: boolean;
  /** Controllers whose timing replaces that of the file's first plan. */
  readonly replacements?: readonly Controller[];
  readonly onProgress?: ReportActivity | undefined;
}

/**
 * Converts UTDF text into a district. Throws `SynchroError` if the file is incomplete or damaged, or
 * has no signal controllers.
 */
export const importUtdf = (text: string, options: UtdfOptions): ImportedDistrict =>
  importFileTables(readTables(text, options.plan), options);

/** Like `importUtdf`, for the tables of a file. */
export const importFileTables = (tables: Tables, options: UtdfOptions): ImportedDistrict => {
  const unread = findUnreadColumns(tables);
  const imported = listingAllDefects(tables, () => importTables(tables, options));
  const { district, warnings } = imported;
  if (district.intersections.length === 0) {
    const reasons = warnings.map(({ place, message }) => ({
      node: place,
      message: `${place}: ${message}`,
    }));
    throw createRefusal(
      [{ node: '', message: 'no controller can be imported' }, ...reasons],
      unread.map(({ message }) => message),
    );
  }
  return { ...imported, warnings: [...unread, ...warnings] };
};

/** Converts tables in which `plan` is already selected. */
export const importTables = (
  tables: Tables,
  {
    plan,
    plans: timingPlans,
    isScheduled = false,
    only,
    replacements = [],
    onProgress,
    ...named
  }: UtdfOptions,
): ImportedDistrict => {
  const warnings = new Map<string, Warning>();
  // A cell may be read several times, but is reported once.
  const warn: Warn = (warning) => warnings.set(`${warning.place} ${warning.message}`, warning);
  const controllers = readControllers(tables, warn);
  assertControllerCount(controllers.length);
  for (const { node, problem } of tables.repeated)
    warn({ place: node, message: `${problem}; the later line is used` });
  warnAboutOtherPlans(tables, { isPlanSelected: plan !== undefined, warn });
  const usable = controllers
    .filter((one) => (only?.includes(one.id) ?? true) && isUsable(one, warn))
    .map((one) => replacements.find(({ id }) => id === one.id) ?? one);
  const [first = { id: named.name, tables }, ...others] = makeIdsUnique(
    plan === undefined
      ? (timingPlans ?? listTimingPlans(tables, named.name))
      : [{ id: tables.plan ?? plan, tables }],
  );
  const knownIds = new Set(controllers.map(({ id }) => id));
  const unread = others.length > 0 ? findUnreadColumns(tables) : [];
  const reported = new Set(unread.map(({ message }) => message));
  const later = readLaterPlans(others, { first: usable, knownIds, reported }, warn);
  const streets = readStreets(tables, warn);
  const imported = usable.map((controller, k) => {
    onProgress?.(`converting signal ${k + 1} of ${usable.length}`);
    return importController(controller, { first, later, isScheduled, streets, warn });
  });
  findUnsupportedFeatures(imported.map(({ versions }) => versions)).forEach(warn);
  const intersections = imported.map(
    ({ description: { id, ...rest }, nodes }, k): NumberedIntersection => {
      const name = streets.readName(nodes);
      const isNumber = /^[1-9]\d*$/.test(id) && Number(id) <= INTERSECTION_NUMBER_MAX;
      const labels = { ...(isNumber && { number: Number(id) }), ...(name && { name }) };
      return { id, ...labels, node: `n${k + 1}`, position: streets.readCentroid(nodes), ...rest };
    },
  );
  const links = findLinks(streets, imported);
  const planIds = imported.length > 0 ? [first, ...later].map(({ id }) => id) : [];
  const plans = planIds.map((id, k) =>
    buildPlan(
      id,
      imported.flatMap(({ parts }) => parts[k] ?? []),
    ),
  );
  const unit = readUnits(tables, () => {}).lengthM !== 1 && { lengthUnit: 'ft' as const };
  const district = { ...buildImportedDistrict(named, { intersections, links }), plans, ...unit };
  const detectorLengths = imported.flatMap(({ id, lanes }) =>
    listDetectorLengths(tables, lanes).map((one) => ({ intersection: id, ...one })),
  );
  return { district, warnings: [...warnings.values()], detectorLengths };
};

const assertControllerCount = (count: number): void => {
  if (count === 0) throw new SynchroError('the file has no signal controllers');
  if (count > CITY_INTERSECTIONS_MAX) {
    throw new SynchroError(
      `the file has ${count} controllers, but a city can have at most ${CITY_INTERSECTIONS_MAX}; ` +
        'export a part of the network',
    );
  }
};

const warnAboutOtherPlans = (
  { plans, plan }: Tables,
  { isPlanSelected, warn }: { readonly isPlanSelected: boolean; readonly warn: Warn },
): void => {
  const others = plans.filter((id) => id !== plan);
  if (plan === undefined || others.length === 0) return;
  const message = isPlanSelected
    ? `imported; the file also contains ${others.join(', ')}`
    : `imported, along with ${others.join(', ')} (use --plan ID to import only one plan)`;
  warn({ place: locatePlan(plan), message });
};

/** True if a controller can be imported. Warns of the reason otherwise. */
export const isUsable = (controller: Controller, onWarning: Warn): boolean => {
  const warn = (message: string) => onWarning({ place: controller.id, message });
  const { movements, phases } = controller;
  const problem =
    movements.length === 0 && phases.every(({ walkS }) => walkS === 0)
      ? 'none of its phases serves vehicles or pedestrians'
      : findTimelineProblem(controller);
  if (problem) {
    warn(`skipped because ${problem}`);
    return false;
  }
  const conflicts = findGreenConflicts(controller);
  for (const conflict of conflicts) {
    const [one, other] = conflict.movements.map(formatMovement);
    const outcome =
      conflict.yielding.length > 0
        ? 'turning traffic yields on a circular green'
        : 'the controller is skipped';
    warn(`${one} and ${other} conflict but are green at the same time: ${outcome}`);
  }
  return conflicts.every(({ yielding }) => yielding.length > 0);
};

interface ImportContext {
  readonly first: TimingPlan;
  readonly later: readonly LaterPlan[];
  readonly isScheduled: boolean;
  readonly streets: Streets;
  readonly warn: Warn;
}

const importController = (original: Controller, context: ImportContext) => {
  const { first, later, isScheduled, streets, warn } = context;
  const { id, nodes } = original;
  const timings = [original, ...later.map(({ controllers }) => controllers.get(id) ?? original)];
  const differing = findDifferingTimes(timings).join(', ');
  if (differing) {
    warn({ place: id, message: `the timing plans differ in ${differing}; all use the longest` });
  }
  const toVersion = (plan: TimingPlan, controller: Controller): ControllerVersion => ({
    plan: plan.id,
    tables: controller === original ? first.tables : plan.tables,
    controller: withLongestTimes(controller, timings),
  });
  const main = toVersion(first, original);
  const others = later.map((plan) => toVersion(plan, plan.controllers.get(id) ?? original));
  const versions = [main, ...others] as const;
  const shared = buildSharedGroups(versions);
  const lanes = readSignalisedLanes(main.controller, streets, warn);
  const lamps = shared.groups.map((one) => startOnLanes(withSpeed(one, streets), lanes));
  const { description, parts, remarks } = convertController(
    [main.controller, ...others.map(({ controller }) => controller)],
    lamps,
    others.length > 0 || isScheduled ? choosePlannedControl(versions) : undefined,
  );
  const actuated = versions.find(({ controller }) => isActuated(controller));
  const assigned = actuated
    ? assignDetectors({ tables: actuated.tables, lanes, lamps }, warn)
    : { lanes: lanes.map(({ lane }) => lane), remarks: [] };
  const differences = findStreetDifferences(versions);
  for (const message of [...remarks, ...shared.remarks, ...assigned.remarks, ...differences])
    warn({ place: id, message });
  const detected = lanes.length > 0 && { lanes: assigned.lanes };
  return { id, nodes, versions, lamps, lanes, description: { ...description, ...detected }, parts };
};

/** Turning traffic slows down, so only a through movement has the speed of its approach. */
const withSpeed = (phased: PhasedGroup, streets: Streets): PhasedGroup => {
  const through = phased.movements.find(({ turn }) => turn === 's');
  const speedMps = through && streets.readSpeedMps(through);
  return speedMps
    ? { ...phased, group: { ...phased.group, speedMps: +speedMps.toFixed(2) } }
    : phased;
};
