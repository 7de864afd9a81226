/**
 * Lists what an engineer types into a controller, before and after a retiming: one setting a row.
 * Controllers are programmed by interval, by stage or by signal group, so the sheet has all three.
 * A dual-ring controller is programmed by phase.
 */

import type { Warning } from '../../formats/import/imported-district.ts';
import { isGreen, linksOf } from '../../formats/sumo/import/phase-classes.ts';
import { linkMinimumOf } from '../../formats/sumo/import/phase-minimums.ts';
import { modToMs } from '../../formats/sumo/import/program-greens.ts';
import { WALK_MPS } from '../../formats/sumo/import/signal-times.ts';
import { joinStreets, withStreet } from '../../formats/sumo/network/approach-names.ts';
import { measureRunS } from '../../formats/sumo/programs/phase-runs.ts';
import type { SumoPhase } from '../../formats/sumo/programs/signal-programs.ts';
import { roundToMs } from '../../protocol/arithmetic.ts';
import { computeGreenRuns } from '../../protocol/district/cycle-greens.ts';
import type { Group, Intersection } from '../../protocol/district/district.ts';
import { streetOf } from '../../protocol/district/queries.ts';
import { measureRedClearanceS } from './clearances.ts';
import type { ExistingLight } from './existing-lights.ts';
import { isRetimed } from './retimed-programs.ts';
import { greenOf, splitOf } from './ring-timing.ts';
import { cycleOf, type LightTiming } from './timing.ts';

export interface SheetRow {
  readonly intersection: string;
  readonly item: string;
  readonly setting: string;
  readonly beforeS: number | undefined;
  readonly afterS: number | undefined;
  readonly note: string;
}

/**
 * A traffic light with its new timing, and its intersection in the existing and the new district.
 */
export interface RetimedLight {
  readonly light: ExistingLight;
  readonly timing: LightTiming;
  readonly before: Intersection;
  readonly after: Intersection;
  /** The volume-to-capacity ratio of each link index, if the search had time to estimate it. */
  readonly loads?: Readonly<Record<'before' | 'after', ReadonlyMap<number, number> | undefined>>;
  readonly studyWarnings?: readonly string[];
}

type Row = [
  item: string,
  setting: string,
  beforeS: number | undefined,
  afterS: number | undefined,
  note?: string,
];

const NO_PEDESTRIAN_TIMES =
  'the network has no pedestrian times here, and no internal lanes to estimate them; if people cross, check walk and clearance ' +
  'against the new greens before use';

export const nameStreets = ({ approaches }: ExistingLight): string =>
  joinStreets(approaches.map(({ street }) => street));

const findStreets = ({ approaches }: ExistingLight, { movements = [] }: Group): string =>
  joinStreets(
    movements.map(({ from }) => approaches.find(({ edge }) => edge === streetOf(from))?.street),
  );

export const nameGroup = (light: ExistingLight, group: Group): string =>
  withStreet(group.id, findStreets(light, group));

/** Returns what an engineer must check before using the timing of a light. */
export const listSheetWarnings = (retimed: RetimedLight): Warning[] => {
  const { light, timing, after } = retimed;
  const crossings = after.groups.filter(({ kind }) => kind === 'pedestrian');
  const short = crossings.filter(
    ({ amberS, crossingLengthM = 0 }) => amberS < crossingLengthM / WALK_MPS,
  );
  const stated = listStatedCrossings(retimed);
  const tight = new Set(
    stated.filter(({ afterS, neededS }) => afterS < neededS).map(({ id }) => id),
  );
  const vehicles = light.rules.groups.filter(({ kind }) => kind !== 'pedestrian');
  const redsS =
    light.rings?.program.phases.map(({ nema }) => nema?.redS) ??
    vehicles.map((group) => measureRedClearanceS(light.imported, group));
  const messages = [
    light.keptBecause === undefined &&
      light.faults.length > 0 &&
      'the existing program has faults that new times do not correct; the timing sheet lists them',
    crossings.length + stated.length + light.unstatedCrossings.size === 0 && NO_PEDESTRIAN_TIMES,
    short.length > 0 &&
      `the existing pedestrian clearance of ${short.map(({ id }) => id).join(', ')} is too short to cross at ${WALK_MPS} m/s`,
    tight.size > 0 &&
      `the existing green is too short for walk and pedestrian clearance of ${[...tight].join(', ')}; it is not shortened`,
    redsS.includes(0) &&
      `the existing program has no red clearance${redsS.some(Boolean) ? ' after some greens' : ''}; if the controller has one, add it to the scenario and retime again`,
    isRetimed(light, timing) &&
      vehicles.some((group) => !hasStatedMinimum(light, group)) &&
      'the scenario does not state every minimum green; check the new greens against the controller’s minimums',
    !light.rings &&
      listIntergreens(retimed).some(([, , beforeS, afterS]) => beforeS !== afterS) &&
      'intergreens that were inferred across another stage’s green may shrink to the time needed to clear the distance; the timing sheet lists them',
    isRetimed(light, timing) &&
      !light.rings &&
      light.program.type !== 'static' &&
      'a fixed-time program replaces the actuated one',
  ];
  return messages.flatMap((message) => (message ? [{ place: light.id, message }] : []));
};

export const buildTimingSheet = (lights: readonly RetimedLight[]): SheetRow[] =>
  lights.flatMap((retimed) => {
    const { light, timing } = retimed;
    const kept = light.keptBecause ? `kept, because ${light.keptBecause}` : 'unchanged';
    const rows: Row[] = [
      ['program', 'status', undefined, undefined, isRetimed(light, timing) ? 'retimed' : kept],
      ...listSheetWarnings(retimed).map(
        ({ message }): Row => ['program', 'WARNING', undefined, undefined, message],
      ),
      ...(retimed.studyWarnings ?? []).map(
        (message): Row => ['program', 'WARNING', undefined, undefined, message],
      ),
      ...light.faults.map((fault): Row => ['program', 'fault', undefined, undefined, fault]),
      ['program', 'cycle', cycleOf(light.existing), cycleOf(timing)],
      [
        'program',
        'offset',
        light.toSumo(light.existing).offsetS,
        light.toSumo(timing).offsetS,
        describeOffset(light),
      ],
      ...(light.rings
        ? listRingPhases(retimed)
        : [
            ...listIntervals(retimed),
            ...listSplits(retimed),
            ...retimed.after.groups
              .filter(({ movements }) => movements)
              .flatMap((group) => listGroupTimes(group, retimed)),
            ...listIntergreens(retimed),
          ]),
      ...listStatedCrossings(retimed).flatMap(
        ({ id, walkS, clearanceS, beforeS, afterS, neededS }): Row[] => [
          [`crossing ${id}`, 'walk', walkS, walkS],
          [`crossing ${id}`, 'pedestrian clearance', clearanceS, clearanceS],
          [`crossing ${id}`, 'available time', beforeS, afterS, `needs ${neededS} s`],
        ],
      ),
    ];
    const streets = nameStreets(light);
    if (streets) rows.splice(1, 0, ['program', 'streets', undefined, undefined, streets]);
    return rows.map(([item, setting, beforeS, afterS, note = '']) => ({
      intersection: light.id,
      item,
      setting,
      beforeS,
      afterS,
      note,
    }));
  });

const describeOffset = ({ rings }: ExistingLight): string => {
  if (!rings) return 'start of interval 1; cycles count from time 0';
  if (!rings.isCoordinated)
    return 'not used: the controller runs free, and its splits are maximums';
  const names = (rings.barriers[0] ?? []).map(
    (ring) => rings.program.phases[ring.at(-1) ?? 0]?.nema?.name,
  );
  const point = rings.reference === 'green' ? 'first start of green' : 'end of the red clearance';
  return `${point} of phase ${names.join(' or ')}; cycles count from time 0`;
};

const NOT_STATED = 'assumed; the scenario does not state it';

const hasStatedMinimum = ({ rings, program: own }: ExistingLight, group: Group): boolean => {
  const program = rings?.program ?? own;
  return linksOf(group).some((link) => {
    const greens = program.phases.filter(({ state }) => isGreen(state, link));
    const isTimed = greens.length > 0 && greens.length < program.phases.length;
    return (
      !isTimed ||
      program.stated?.minGreensS?.[link] ||
      linkMinimumOf(program, link) ||
      greens.some(({ minS }) => minS)
    );
  });
};

const listStatedCrossings = ({ light, timing }: RetimedLight) => {
  const [before = [], after = []] = [light.existing, timing].map((one) =>
    light.toSumo(one).phases.map((phase) => (light.rings ? { durationS: greenOf(phase) } : phase)),
  );
  return (light.toSumo(timing).stated?.crossings ?? []).map((crossing) => ({
    ...crossing,
    beforeS: measureRunS(before, crossing.phases),
    afterS: measureRunS(after, crossing.phases),
  }));
};

const listRingPhases = ({ light, timing, after }: RetimedLight): Row[] => {
  const { barriers = [], minSplitsS = [], program } = light.rings ?? {};
  const retimed = light.toSumo(timing).phases;
  return barriers.flatMap((rings, barrier) =>
    rings.flat().flatMap((k): Row[] => {
      const [old, phase] = [program?.phases[k], retimed[k]] as [SumoPhase, SumoPhase];
      const { name = '', yellowS, redS } = old.nema ?? {};
      const item = `phase ${name}`;
      const ring = [1, 2]
        .filter((n) => program?.params?.get(`ring${n}`)?.includes(name))
        .join(' and ');
      const green = after.groups
        .filter((group) => linksOf(group).some((link) => isGreen(old.state, link)))
        .map((group) => nameGroup(light, group));
      return [
        [
          item,
          'split',
          splitOf(old),
          splitOf(phase),
          `ring ${ring}; barrier ${barrier + 1}; green: ${green.join(' ')}; at least ${minSplitsS[k]} s`,
        ],
        [item, 'maximum green', greenOf(old), greenOf(phase)],
        [item, 'minimum green', old.minS, phase.minS, old.minS === undefined ? NOT_STATED : ''],
        [item, 'amber', yellowS, phase.nema?.yellowS],
        [item, 'red clearance', redS, phase.nema?.redS],
      ];
    }),
  );
};

const listIntervals = ({ light, timing, after }: RetimedLight): Row[] =>
  light.program.phases.map(({ state, durationS, name: label }, k): Row => {
    const list = (name: string, shows: (link: number) => boolean) => {
      const ids = after.groups.filter((group) => linksOf(group).some(shows)).map(({ id }) => id);
      return ids.length > 0 ? [`${name}: ${ids.join(' ')}`] : [];
    };
    const signals = [
      ...list('green', (link) => isGreen(state, link)),
      ...list('amber', (link) => /y/i.test(state[link] ?? '')),
      ...list('red-amber', (link) => /u/i.test(state[link] ?? '')),
    ];
    const limit = light.adjustable.includes(k) ? `at least ${light.minimumsS[k]} s` : 'fixed';
    const note = [
      ...(label ? [label] : []),
      ...(signals.length > 0 ? signals : ['all red']),
      limit,
    ].join('; ');
    return [`interval ${k + 1}`, 'duration', durationS, timing.durationsS[k], note];
  });

const listSplits = ({ before, after }: RetimedLight): Row[] => {
  const [existing = [], steps = []] = [before, after].map(({ programs }) => programs?.[0]?.steps);
  const isAlike =
    existing.length === steps.length && steps.every((s, k) => s.stage === existing[k]?.stage);
  return steps.map(({ stage, splitS }, k): Row => {
    const { green = [], permissive = [] } = after.stages.find(({ id }) => id === stage) ?? {};
    const note = `green: ${green.join(' ')}${permissive.length > 0 ? `; permissive: ${permissive.join(' ')}` : ''}`;
    return [`stage ${stage}`, 'split', isAlike ? existing[k]?.splitS : undefined, splitS, note];
  });
};

const listGroupTimes = (group: Group, { light, timing, before, after }: RetimedLight): Row[] => {
  const item = `signal group ${group.id}`;
  const isCrossing = group.kind === 'pedestrian';
  const green = isCrossing ? 'walk' : 'green';
  const existing = listGreens(group, before, light.existing);
  const kept = (setting: string, valueS: number | undefined, note = ''): Row[] =>
    valueS === undefined ? [] : [[item, setting, valueS, valueS, note]];
  const [redBeforeS, redAfterS] = [before, after].map(
    (description) =>
      (isCrossing ? undefined : measureRedClearanceS({ ...light.imported, description }, group)) ??
      group.redClearanceS,
  );
  return [
    ...listGreens(group, after, timing).flatMap(({ startS, lengthS }, k): Row[] => [
      [item, `${green} start`, existing[k]?.startS, startS, 'after the start of interval 1'],
      [item, green, existing[k]?.lengthS, lengthS, findStreets(light, group)],
    ]),
    ...kept(`minimum ${green}`, group.minGreenS, hasStatedMinimum(light, group) ? '' : NOT_STATED),
    ...kept(isCrossing ? 'pedestrian clearance' : 'amber', group.amberS),
    ...(isCrossing ? [] : listLongerAmbers(light, group)).flatMap(([setting, amberS]) =>
      kept(setting, amberS),
    ),
    [item, isCrossing ? 'buffer' : 'red clearance', redBeforeS, redAfterS],
    ...kept('red-amber', group.redAmberS),
    ...kept('leading interval', group.leadingIntervalS),
  ];
};

/** A group's own amber is its shortest. A permissive turn often ends with that of through traffic. */
const listLongerAmbers = ({ imported }: ExistingLight, { id, amberS }: Group) =>
  imported.course.shown
    .filter(({ group, yellowS }) => group === id && roundToMs(yellowS - amberS) > 0)
    .map(
      ({ parts, yellowS }) =>
        [
          `amber after ${parts.at(-1)?.permissive ? 'permissive' : 'another'} green`,
          roundToMs(yellowS),
        ] as const,
    );

/** Green intervals count from the first stage, which need not be the first interval. */
const listGreens = (group: Group, { programs }: Intersection, { offsetS }: LightTiming) => {
  const [{ timetable = undefined, offsetS: stageOffsetS = 0 } = {}] = programs ?? [];
  if (!timetable) return [];
  return computeGreenRuns(timetable, group)
    .map(({ fromS, untilS }) => ({
      startS: modToMs(fromS + stageOffsetS - offsetS, timetable.cycleS),
      lengthS: roundToMs(untilS - fromS),
    }))
    .sort((a, b) => a.startS - b.startS);
};

const INFERRED =
  'inferred across another stage’s green; shortened to the time needed to clear the distance';

const listIntergreens = ({ before, after: { intergreensS = {} } }: RetimedLight): Row[] =>
  Object.entries(intergreensS).flatMap(([ending, row]) =>
    Object.entries(row).map(([starting, afterS]): Row => {
      const beforeS = before.intergreensS?.[ending]?.[starting];
      return [
        `signal group ${ending}`,
        `intergreen to ${starting}`,
        beforeS,
        afterS,
        beforeS === afterS ? '' : INFERRED,
      ];
    }),
  );
