/**
 * Converts the signal events of a log into `lamps` lines. A log has only changes, so a lamp is
 * unknown at first and after each outage. It becomes known when it changes, or when a conflicting
 * green proves that it is red. That is how a phase that is skipped for an hour is shown.
 */
import * as codes from '../../../formats/event-log/event-codes.ts';
import { isProtectedTurn } from '../../../formats/event-log/recording/phase-lamps.ts';
import type { Lamp, Lamps } from '../../../protocol/cabinet/lamp.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import type { JournalLine } from '../../../protocol/district/journal/journal.ts';
import { nodesOf } from '../../../protocol/district/queries.ts';
import { OUTAGES, type Outage } from './log-outages.ts';
import { createGroupLookup, type LoggedSignal } from './logged-signal.ts';

export const VEHICLE_LAMPS: ReadonlyMap<number, Lamp> = new Map([
  [codes.GREEN, 'green'],
  [codes.YELLOW, 'amber'],
  [codes.RED, 'red'],
]);
export const WALK_LAMPS: ReadonlyMap<number, Lamp> = new Map([
  [codes.WALK, 'green'],
  [codes.PEDESTRIAN_CLEARANCE, 'amber'],
  [codes.DONT_WALK, 'red'],
]);

const listConflicts = ({ conflicts }: Intersection, id: string): string[] =>
  conflicts.flatMap(([one, other]) => (one === id ? other : other === id ? one : []));

/**
 * Lists the turns whose permissive green is not logged, each with the signal groups beside which it
 * may have that green.
 */
export const listPermissiveTurns = (intersection: Intersection): Map<string, string[]> => {
  const turns = new Map<string, string[]>();
  const { stages, adaptiveStages = [] } = intersection;
  for (const { green, permissive = [] } of [...stages, ...adaptiveStages]) {
    for (const id of permissive)
      if (isProtectedTurn(intersection, id)) turns.getOrInsert(id, []).push(...green);
  }
  return turns;
};

export const convertLamps = (signal: LoggedSignal, outages: readonly Outage[]): JournalLine[] => {
  const { intersection, events, range } = signal;
  const [node = ''] = nodesOf(intersection);
  const vehiclesOf = createGroupLookup(signal, 'vehicle');
  const walksOf = createGroupLookup(signal, 'pedestrian');
  // A controller of another make may not log don't walk, so that a clearance would never end.
  const hasDontWalk = range !== undefined || events.some(({ code }) => code === codes.DONT_WALK);
  const turns = listPermissiveTurns(intersection);
  const conflicts = new Map(
    intersection.groups.map(({ id }) => [id, listConflicts(intersection, id)]),
  );
  const resets = outages.filter(({ kind }) => OUTAGES[kind].hidesLamps).map(({ fromMs }) => fromMs);
  const lines: Extract<JournalLine, { kind: 'lamps' }>[] = [];
  let phases: Record<string, Lamp> = {};

  /** A turn whose arrow is off is not known to be red while it may be permissive. */
  const isHidden = (id: string) =>
    phases[id] === 'red' && turns.get(id)?.some((other) => phases[other] !== 'red');
  const write = (at: number, lamps: Lamps, { isKept = false } = {}) => {
    const t = Math.max(at, range?.fromMs ?? at);
    if (!isKept && lines.at(-1)?.t === t) lines.pop();
    lines.push({ t, node, kind: 'lamps', intersection: intersection.id, lamps });
  };
  const listShown = () =>
    Object.fromEntries(Object.entries(phases).filter(([id]) => !isHidden(id)));
  const resetBefore = (at: number) => {
    for (let next = resets[0]; next !== undefined && next < at; next = resets[0]) {
      resets.shift();
      phases = {};
      write(next, {});
    }
  };

  if (range) write(range.fromMs, {});
  for (const { at, code, parameter } of events) {
    const walk = WALK_LAMPS.get(code);
    const lamp = walk === 'amber' && !hasDontWalk ? 'red' : (walk ?? VEHICLE_LAMPS.get(code));
    if (lamp === undefined) continue;
    resetBefore(at);
    for (const id of (walk ? walksOf : vehiclesOf)(parameter)) {
      // The start of a green counts as observed only if the lamp before it is known.
      const isFirst = lamp === 'green' && (isHidden(id) || (range && !phases[id]));
      if (isFirst) write(at, { ...listShown(), [id]: 'red' });
      phases[id] = lamp;
      if (lamp === 'green') for (const other of conflicts.get(id) ?? []) phases[other] ??= 'red';
      write(at, listShown(), { isKept: isFirst === true });
    }
  }
  resetBefore(Number.POSITIVE_INFINITY);
  if (range) write(range.toMs, listShown(), { isKept: true });
  return lines;
};
