/**
 * Converts controller event logs from any vendor into a journal of lamp states. Each cabinet
 * becomes an intersection and each phase becomes a signal group. Vehicle arrivals from detectors
 * and green termination reasons are returned alongside the journal.
 */

import type { Detector } from '../../integrations/event-log/detectors.ts';
import {
  DETECTOR_ON,
  FORCE_OFF,
  GAP_OUT,
  GREEN,
  MAX_OUT,
  PEDESTRIAN_CLEARANCE,
  RED,
  WALK,
  YELLOW,
} from '../../integrations/event-log/event-codes.ts';
import type { LogEvent } from '../../integrations/event-log/log-event.ts';
import type { Lamp } from '../../protocol/cabinet/lamp.ts';
import type { Intersection } from '../../protocol/district/district.ts';
import type { JournalLine } from '../../protocol/journal/journal.ts';
import type { EndReason, GreenEnd } from '../model/measures/green-ends.ts';
import type { Opening } from '../model/snapshot.ts';
import type { LoggedPhases } from './source.ts';

const LAMPS: ReadonlyMap<number, Lamp> = new Map([
  [GREEN, 'green'],
  [YELLOW, 'amber'],
  [RED, 'red'],
  [WALK, 'green'],
  [PEDESTRIAN_CLEARANCE, 'red'],
]);
const isForWalkers = (code: number) => code === WALK || code === PEDESTRIAN_CLEARANCE;
const groupOf = ({ code, parameter }: LogEvent) =>
  isForWalkers(code) ? `${parameter} walk` : `${parameter}`;

/**
 * Distance between cabinets on the map, in metres. Event logs contain no positions, so cabinets are
 * drawn in a row.
 */
const SPACING_M = 300;

/** Converts log events into a journal. `events` must be in chronological order. */
export const journalOfLog = (
  name: string,
  events: readonly LogEvent[],
  detectors: readonly Detector[],
): { opening: Opening; logged: LoggedPhases } => {
  const shown = new Map<string, Record<string, Lamp>>();
  for (const event of events) {
    if (!LAMPS.has(event.code)) continue;
    const lamps = shown.get(event.device) ?? {};
    shown.set(event.device, lamps);
    lamps[groupOf(event)] = 'red';
  }
  const intersections = [...shown].map(([id, lamps], k) =>
    intersectionOf(id, Object.keys(lamps), k),
  );
  const lines: JournalLine[] = [];
  for (const event of events) {
    const lamp = LAMPS.get(event.code);
    if (lamp === undefined) continue;
    const { device } = event;
    const lamps = { ...shown.get(device), [groupOf(event)]: lamp };
    shown.set(device, lamps);
    const t = localTime(event.at);
    const last = lines.at(-1);
    if (last?.kind === 'lamps' && last.intersection === device && last.t === t) lines.pop();
    lines.push({ t, node: device, kind: 'lamps', intersection: device, lamps });
  }
  return {
    opening: { name, streets: { intersections, links: [] }, lines },
    logged: loggedIn(events, detectors),
  };
};

/**
 * Shifts a log timestamp so that the web UI, which formats times in the browser's time zone,
 * displays the cabinet's local time.
 */
const localTime = (at: number): number => at + new Date(at).getTimezoneOffset() * 60_000;

const byNumber = (a: string, b: string): number => a.localeCompare(b, 'en', { numeric: true });

const intersectionOf = (id: string, groups: readonly string[], place: number): Intersection => ({
  id,
  node: id,
  position: [place * SPACING_M, 0],
  groups: [...groups].sort(byNumber).map((group) => ({
    id: group,
    kind: group.endsWith(' walk') ? 'pedestrian' : 'vehicle',
    minGreenS: 0,
    maxGreenS: 0,
    amberS: 0,
    redClearanceS: 0,
  })),
  conflicts: [],
  yields: [],
  stages: [],
});

const REASONS: ReadonlyMap<number, EndReason> = new Map([
  [GAP_OUT, 'gapOut'],
  [MAX_OUT, 'maxOut'],
  [FORCE_OFF, 'forceOff'],
]);

const loggedIn = (events: readonly LogEvent[], detectors: readonly Detector[]): LoggedPhases => {
  const key = (device: string, channel: number) => `${channel} ${device}`;
  const phases = new Map<string, string[]>();
  for (const { device, phase, purpose, channel } of detectors) {
    if (purpose !== 'Advance') continue;
    const at = key(device, channel);
    phases.set(at, [...(phases.get(at) ?? []), `${phase}`]);
  }
  const found = new Map<string, Map<string, { arrivals: number[]; ends: GreenEnd[] }>>();
  const phaseOf = (device: string, group: string) => {
    const own = found.get(device) ?? new Map<string, { arrivals: number[]; ends: GreenEnd[] }>();
    found.set(device, own);
    const phase = own.get(group) ?? { arrivals: [], ends: [] };
    own.set(group, phase);
    return phase;
  };
  for (const { at, device, code, parameter } of events) {
    const reason = REASONS.get(code);
    if (reason) phaseOf(device, `${parameter}`).ends.push({ atMs: localTime(at), reason });
    if (code !== DETECTOR_ON) continue;
    for (const group of phases.get(key(device, parameter)) ?? []) {
      phaseOf(device, group).arrivals.push(localTime(at));
    }
  }
  return found;
};
