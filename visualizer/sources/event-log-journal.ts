/**
 * Converts controller event logs from any vendor into a journal of lamp states. Each cabinet
 * becomes an intersection and each phase becomes a signal group. Vehicle arrivals from detectors
 * and green termination reasons are returned alongside the journal.
 */

import type { Detector } from '../../formats/event-log/detectors.ts';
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
} from '../../formats/event-log/event-codes.ts';
import type { LogEvent } from '../../formats/event-log/log-event.ts';
import { GapTracker } from '../../formats/event-log/log-gaps.ts';
import type { Lamp } from '../../protocol/cabinet/lamp.ts';
import type { Intersection } from '../../protocol/district/district.ts';
import type { JournalLine } from '../../protocol/district/journal/journal.ts';
import type { EndReason, GreenEnd } from '../model/measures/green-ends.ts';
import type { JournalSnapshot } from '../model/snapshot.ts';
import type { LoggedPhases } from './source.ts';

const LAMPS: ReadonlyMap<number, Lamp> = new Map([
  [GREEN, 'green'],
  [YELLOW, 'amber'],
  [RED, 'red'],
  [WALK, 'green'],
  [PEDESTRIAN_CLEARANCE, 'red'],
]);
const isPedestrianCode = (code: number) => code === WALK || code === PEDESTRIAN_CLEARANCE;
const groupOf = ({ code, parameter }: LogEvent) =>
  isPedestrianCode(code) ? `${parameter} walk` : `${parameter}`;

/**
 * Distance between cabinets on the map, in metres. Event logs contain no positions, so cabinets are
 * drawn in a row.
 */
const SPACING_M = 300;

/** Converts log events into a journal. `events` must be in chronological order. */
export const convertEventLog = (
  name: string,
  events: readonly LogEvent[],
  detectors: readonly Detector[],
): { opening: JournalSnapshot; logged: LoggedPhases } => {
  const lampsByDevice = new Map<string, Record<string, Lamp>>();
  for (const event of events) {
    if (!LAMPS.has(event.code)) continue;
    const lamps = lampsByDevice.getOrInsert(event.device, {});
    lamps[groupOf(event)] = 'red';
  }
  const intersections = [...lampsByDevice].map(([id, lamps], k) =>
    createIntersection(id, Object.keys(lamps), k),
  );
  const lines: JournalLine[] = [];
  // From a gap on, each lamp is unknown until it changes.
  const trackGaps = (device: string) =>
    new GapTracker((at) => {
      lampsByDevice.set(device, {});
      lines.push({
        t: toLocalTime(at),
        node: device,
        kind: 'lamps',
        intersection: device,
        lamps: {},
      });
    });
  const gaps = new Map(intersections.map(({ id }) => [id, trackGaps(id)]));
  for (const event of events) {
    gaps.get(event.device)?.add(event);
    const lamp = LAMPS.get(event.code);
    if (lamp === undefined) continue;
    const { device } = event;
    const lamps = { ...lampsByDevice.get(device), [groupOf(event)]: lamp };
    lampsByDevice.set(device, lamps);
    const t = toLocalTime(event.at);
    const last = lines.at(-1);
    if (last?.kind === 'lamps' && last.intersection === device && last.t === t) lines.pop();
    lines.push({ t, node: device, kind: 'lamps', intersection: device, lamps });
  }
  lines.sort((one, other) => one.t - other.t);
  return {
    opening: { name, streets: { intersections, links: [] }, lines },
    logged: collectPhaseData(events, detectors),
  };
};

/**
 * Shifts a log timestamp so that the web UI, which formats times in the browser's time zone,
 * displays the cabinet's local time.
 */
export const toLocalTime = (at: number): number => at + new Date(at).getTimezoneOffset() * 60_000;

const compareNumerically = (a: string, b: string): number =>
  a.localeCompare(b, 'en', { numeric: true });

const createIntersection = (
  id: string,
  groups: readonly string[],
  index: number,
): Intersection => ({
  id,
  node: id,
  position: [index * SPACING_M, 0],
  groups: [...groups].sort(compareNumerically).map((group) => ({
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

export const REASONS: ReadonlyMap<number, EndReason> = new Map([
  [GAP_OUT, 'gapOut'],
  [MAX_OUT, 'maxOut'],
  [FORCE_OFF, 'forceOff'],
]);

const collectPhaseData = (
  events: readonly LogEvent[],
  detectors: readonly Detector[],
): LoggedPhases => {
  const key = (device: string, channel: number) => `${channel} ${device}`;
  const phases = new Map<string, string[]>();
  for (const { device, phase, purpose, channel } of detectors) {
    if (purpose !== 'Advance') continue;
    const at = key(device, channel);
    phases.getOrInsert(at, []).push(`${phase}`);
  }
  const byDevice = new Map<string, Map<string, { arrivals: number[]; ends: GreenEnd[] }>>();
  const getOrCreatePhase = (device: string, group: string) => {
    const byGroup = byDevice.getOrInsertComputed(device, () => new Map());
    return byGroup.getOrInsert(group, { arrivals: [], ends: [] });
  };
  for (const { at, device, code, parameter } of events) {
    const reason = REASONS.get(code);
    if (reason)
      getOrCreatePhase(device, `${parameter}`).ends.push({ atMs: toLocalTime(at), reason });
    if (code !== DETECTOR_ON) continue;
    for (const group of phases.get(key(device, parameter)) ?? []) {
      getOrCreatePhase(device, group).arrivals.push(toLocalTime(at));
    }
  }
  return byDevice;
};
