/**
 * Lists what an engineer types into a controller, before and after a retiming: one setting a row.
 * Controllers are programmed by interval, by stage or by signal group, so the sheet has all three.
 */

import { mod, roundToMs } from '../../integrations/sumo/import/program-greens.ts';
import type { Group, Intersection } from '../../protocol/district/district.ts';
import { computeGreenRuns } from '../../protocol/district/timetable.ts';
import type { Warning } from '../../runtime/import/imported-district.ts';
import type { FiledLight } from './filed-lights.ts';
import { isGreen, linksOf, WALK_MPS } from './phase-limits.ts';
import { isRetimed } from './retimed-programs.ts';
import { cycleOf, type LightTiming } from './timing.ts';

export interface SheetRow {
  readonly intersection: string;
  readonly item: string;
  readonly setting: string;
  readonly beforeS: number | undefined;
  readonly afterS: number | undefined;
  readonly note: string;
}

/** A traffic light with its new timing, and its intersection in the filed and the new district. */
export interface RetimedLight {
  readonly light: FiledLight;
  readonly timing: LightTiming;
  readonly before: Intersection;
  readonly after: Intersection;
}

type Row = [
  item: string,
  setting: string,
  beforeS: number | undefined,
  afterS: number | undefined,
  note?: string,
];

const NO_PEDESTRIAN_TIMES =
  'the network has no pedestrian times here; if people cross, check walk and clearance ' +
  'against the new greens before use';

/** Returns what an engineer must check before using the timing of a light. */
export const listSheetWarnings = ({ light, timing, after }: RetimedLight): Warning[] => {
  const crossings = after.groups.filter(({ kind }) => kind === 'pedestrian');
  const short = crossings.filter(
    ({ amberS, crossingLengthM = 0 }) => amberS < crossingLengthM / WALK_MPS,
  );
  const hasClearance =
    after.intergreensS ||
    after.groups.some((group) => group.kind !== 'pedestrian' && group.redClearanceS > 0);
  const messages = [
    light.keptBecause === undefined &&
      light.faults.length > 0 &&
      'the filed program has faults that new times do not correct; the timing sheet lists them',
    crossings.length === 0 && NO_PEDESTRIAN_TIMES,
    short.length > 0 &&
      `the filed pedestrian clearance of ${short.map(({ id }) => id).join(', ')} is too short to cross at ${WALK_MPS} m/s`,
    !hasClearance &&
      after.conflicts.length > 0 &&
      'the filed program has no red clearance; if the controller has one, add it to the scenario and retime again',
    isRetimed(light, timing) &&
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
      ...light.faults.map((fault): Row => ['program', 'fault', undefined, undefined, fault]),
      ['program', 'cycle', cycleOf(light.filed), cycleOf(timing)],
      [
        'program',
        'offset',
        light.filed.offsetS,
        timing.offsetS,
        'start of interval 1; cycles count from time 0',
      ],
      ...listIntervals(retimed),
      ...listSplits(retimed),
      ...retimed.after.groups.flatMap((group) => listGroupTimes(group, retimed)),
      ...listIntergreens(retimed),
    ];
    return rows.map(([item, setting, beforeS, afterS, note = '']) => ({
      intersection: light.id,
      item,
      setting,
      beforeS,
      afterS,
      note,
    }));
  });

const listIntervals = ({ light, timing, after }: RetimedLight): Row[] =>
  light.program.phases.map(({ state, durationS }, k): Row => {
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
    const note = [...(signals.length > 0 ? signals : ['all red']), limit].join('; ');
    return [`interval ${k + 1}`, 'duration', durationS, timing.durationsS[k], note];
  });

const listSplits = ({ before, after }: RetimedLight): Row[] => {
  const [filed = [], steps = []] = [before, after].map(({ programs }) => programs?.[0]?.steps);
  const isAlike =
    filed.length === steps.length && steps.every((s, k) => s.stage === filed[k]?.stage);
  return steps.map(({ stage, splitS }, k): Row => {
    const { green = [], permissive = [] } = after.stages.find(({ id }) => id === stage) ?? {};
    const note = `green: ${green.join(' ')}${permissive.length > 0 ? `; permissive: ${permissive.join(' ')}` : ''}`;
    return [`stage ${stage}`, 'split', isAlike ? filed[k]?.splitS : undefined, splitS, note];
  });
};

const listGroupTimes = (group: Group, { light, timing, before, after }: RetimedLight): Row[] => {
  const item = `signal group ${group.id}`;
  const isCrossing = group.kind === 'pedestrian';
  const green = isCrossing ? 'walk' : 'green';
  const filed = listGreens(group, before, light.filed);
  const kept = (setting: string, valueS: number | undefined): Row[] =>
    valueS === undefined ? [] : [[item, setting, valueS, valueS]];
  return [
    ...listGreens(group, after, timing).flatMap(({ startS, lengthS }, k): Row[] => [
      [item, `${green} start`, filed[k]?.startS, startS, 'after the start of interval 1'],
      [item, green, filed[k]?.lengthS, lengthS],
    ]),
    ...kept(`minimum ${green}`, group.minGreenS),
    ...kept(isCrossing ? 'pedestrian clearance' : 'amber', group.amberS),
    ...kept(isCrossing ? 'buffer' : 'red clearance', group.redClearanceS),
    ...kept('red-amber', group.redAmberS),
    ...kept('leading interval', group.leadingIntervalS),
  ];
};

/** A timetable counts from the first stage, which need not be the first interval. */
const listGreens = (group: Group, { programs }: Intersection, { offsetS }: LightTiming) => {
  const [{ timetable = undefined, offsetS: stageOffsetS = 0 } = {}] = programs ?? [];
  if (!timetable) return [];
  return computeGreenRuns(timetable, group)
    .map(({ fromS, untilS }) => ({
      startS: mod(fromS + stageOffsetS - offsetS, timetable.cycleS),
      lengthS: roundToMs(untilS - fromS),
    }))
    .sort((a, b) => a.startS - b.startS);
};

const listIntergreens = ({ after: { intergreensS = {} } }: RetimedLight): Row[] =>
  Object.entries(intergreensS).flatMap(([ending, row]) =>
    Object.entries(row).map(
      ([starting, valueS]): Row => [
        `signal group ${ending}`,
        `intergreen to ${starting}`,
        valueS,
        valueS,
      ],
    ),
  );
