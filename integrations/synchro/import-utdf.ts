/**
 * Makes a district of a UTDF file, in which Synchro keeps streets and signal timing: one intersection
 * for each controller, with the phases, ambers, clearances, cycle and offset of the file.
 */
import { CITY_INTERSECTIONS_MAX, type Timetable } from '../../protocol/district/district.ts';
import { timetableProblems } from '../../protocol/district/timetable.ts';
import {
  type Import,
  importedDistrict,
  type Named,
  type Warning,
} from '../../runtime/import/imported-district.ts';
import { type Controller, controllersOf, type Movement, within } from './controllers.ts';
import { crossingGreens } from './crossing-greens.ts';
import { lampsOf, relationsOf } from './signal-groups.ts';
import { stagingOf } from './stages.ts';
import { type Served, streetsOf, unitsOf } from './streets.ts';
import { readTables, SynchroError, type Tables } from './tables.ts';
import { districtPlans, type TimingPlan, timingPlansOf } from './timing-plans.ts';

export interface UtdfOptions extends Named {
  /** The only timing plan to import. Default: the first, and of the others what fits to it. */
  readonly plan?: string;
  /** Plans from other files of the same streets, and the id of this file’s plan if it has none. */
  readonly more?: { readonly ownId: string; readonly plans: readonly TimingPlan[] };
}

/** Throws `SynchroError` when the file is incomplete or has no signals. */
export const importUtdf = (text: string, { plan, more, ...named }: UtdfOptions): Import => {
  const tables = readTables(text, plan);
  const controllers = controllersOf(tables);
  if (controllers.length === 0) throw new SynchroError('it has no signals');
  if (controllers.length > CITY_INTERSECTIONS_MAX) {
    throw new SynchroError(
      `it has ${controllers.length} controllers, and a city has at most ${CITY_INTERSECTIONS_MAX}; export a part of the city`,
    );
  }
  const warnings = plansLeft(tables, plan !== undefined);
  const served: Served[] = [];
  const intersections = controllers.flatMap((controller) => {
    const { id, nodes } = controller;
    const lamps = lampsOf(controller);
    if (lamps.length === 0) {
      warnings.push({ place: id, message: 'has no phase that serves anybody; it is left out' });
      return [];
    }
    const crossings = crossingGreens(controller);
    for (const { movements, isSettled } of crossings) {
      const [one, other] = movements.map(nameOf);
      const end = isSettled ? 'whoever turns yields on a round green' : 'it is left out';
      warnings.push({ place: id, message: `${one} and ${other} cross in the same phase: ${end}` });
    }
    if (crossings.some(({ isSettled }) => !isSettled)) return [];
    served.push({ id, nodes, lamps });
    const made = intersectionOf(controller, lamps);
    warnings.push(...made.warnings);
    const position = positionOf(tables, nodes);
    return [{ id, node: `n${served.length}`, position, ...made.description }];
  });
  const links = streetsOf(tables, served);
  const district = importedDistrict(named, { intersections, links });
  if (plan !== undefined) return { district, warnings };
  const plans = [...timingPlansOf(tables, more?.ownId ?? ''), ...(more?.plans ?? [])];
  if (plans.length < 2) return { district, warnings };
  const filed = districtPlans(plans, intersections);
  warnings.push(...filed.warnings);
  return { district: { ...district, plans: [...filed.plans] }, warnings };
};

/** A district has one set of stages and ambers, and each plan of Synchro has its own. */
const plansLeft = ({ plans, plan }: Tables, isWanted: boolean): Warning[] => {
  const others = plans.filter((id) => id !== plan);
  if (plan === undefined || others.length === 0) return [];
  const message = isWanted
    ? `is imported; the file also has ${others.join(', ')}`
    : `is imported, and what fits to it of ${others.join(', ')} (--plan ID takes one alone)`;
  return [{ place: `timing plan ${plan}`, message }];
};

/** As in the columns of the file: `NBT`. */
const nameOf = ({ heading, turn }: Movement): string =>
  `${heading}${turn === 's' ? 't' : turn}`.toUpperCase();

const intersectionOf = (controller: Controller, lamps: Served['lamps']) => {
  const { stages, adaptiveStages, program, startS } = stagingOf(controller, lamps);
  const groups = lamps.map(({ group }) => group);
  const relations = relationsOf(lamps, controller.phases);
  const warnings: Warning[] = [];
  const warn = (message: string) => warnings.push({ place: controller.id, message });
  const { timetable, ...steps } = program;
  const unserved = (kind: string) =>
    groups
      .flatMap((one) => (one.kind === kind && !timetable?.greens[one.id] ? one.id : []))
      .join(', ');
  const [vehicles, crossings] = [unserved('vehicle'), unserved('pedestrian')];
  const problem = vehicles
    ? `the splits are too short for the minimum green of ${vehicles}`
    : timetable && timetableProblems({ groups, ...relations }, timetable)[0]?.message;
  if (problem) warn(`its timing cannot be run to the second (${problem}); stages remain`);
  else if (crossings) {
    warn(`the splits are too short for Walk and DontWalk of ${crossings}: red under fixed control`);
  }
  const skipped = timetable && !problem ? skippedIn(timetable, controller, lamps) : [];
  if (skipped.length > 0) {
    warn(
      `the splits are too short for the minimum green of ${skipped.join(', ')}: skipped under fixed control`,
    );
  }
  // Steps count from the first stage, which need not begin with the controller’s cycle.
  const offsetS = within(program.offsetS + startS, controller.cycleS);
  return {
    description: {
      groups,
      ...relations,
      stages,
      ...(adaptiveStages.length > 0 && { adaptiveStages }),
      programs: [problem ? { ...steps, offsetS } : program],
    },
    warnings,
  };
};

/** The phases of vehicles at whose start the timetable has no green for them. */
const skippedIn = ({ greens, cycleS }: Timetable, { phases }: Controller, lamps: Served['lamps']) =>
  lamps.flatMap(({ group: { id, kind }, protectedBy }) =>
    phases
      .filter(({ number }) => kind === 'vehicle' && protectedBy.includes(number))
      .filter(
        ({ startS }) =>
          !greens[id]?.some(({ fromS, untilS }) => within(startS - fromS, cycleS) < untilS - fromS),
      )
      .map(({ number }) => `${id} in phase ${number}`),
  );

/** The middle of the nodes. */
const positionOf = (tables: Tables, nodes: readonly string[]): [number, number] => {
  const { lengthM } = unitsOf(tables);
  const mean = (axis: 'x' | 'y') => {
    const values = nodes.map((node) => tables.number(tables.nodes.get(node)?.get(axis)) ?? 0);
    const sum = values.reduce((total, value) => total + value, 0);
    return Math.round((100 * sum * lengthM) / nodes.length) / 100;
  };
  return [mean('x'), mean('y')];
};
