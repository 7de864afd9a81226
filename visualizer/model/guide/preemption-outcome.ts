/**
 * Describes what a fire engine's calls did. A call runs from its commit, whichever node reports that
 * first. Its intersection may learn of it much later, so a green is attributed to the call only
 * between then and the call's end.
 */
import { isFlashing, isGreen } from '../../../protocol/cabinet/lamp.ts';
import { callId, type Stop } from '../../../protocol/district/log/route.ts';
import { logOf } from '../clusters.ts';
import type { LogEntry } from '../district-view.ts';
import { listCalls } from '../preemptions.ts';
import { formatDelay } from '../wording.ts';
import { type Evidence, OVERDUE_MS } from './evidence.ts';

/** A green must last until this long before its preemption ends, which allows for clock errors. */
const CALL_END_MARGIN_MS = 1000;

interface TrackedCall {
  readonly calledMs: number;
  readonly fromMs: number;
  readonly untilMs: number;
  /** When a node of the intersection applied the call. */
  readonly receivedMs: number | undefined;
}

export const describePreemption = (route: readonly Stop[], evidence: Evidence): string => {
  const { before, nowMs } = evidence;
  const calls = route.map((stop) => trackCall(stop, evidence));
  if (calls.every((call) => call === undefined)) {
    return nowMs - before.t > OVERDUE_MS
      ? 'The fire engine’s call has not been committed. That needs a leader and a majority.'
      : 'Calling green for a fire engine …';
  }
  const parts = route.map(
    (stop, k) => `${stop.intersection} ${describeService(stop, calls[k], evidence)}`,
  );
  const hasEnded = calls.every((call) => call === undefined || call.untilMs <= nowMs);
  const end = hasEnded ? ' The preemption has ended.' : '';
  return `A fire engine called for green: ${parts.join(', ')}.${end}`;
};

/** Lists the entries about a call that were committed after the action, each at its first report. */
const listEntries = (id: string, { before, lines }: Evidence): LogEntry[] => {
  // A node that is catching up also reports earlier entries.
  let lastIndex = logOf(before).at(-1)?.index ?? 0;
  return lines.flatMap((line) => {
    if (line.kind !== 'fact' || line.event.type !== 'replica.committed') return [];
    const { command, index, term } = line.event;
    const isCall = command.kind === 'preempt.call' || command.kind === 'preempt.clear';
    if (!isCall || command.id !== id || index <= lastIndex) return [];
    lastIndex = index;
    return [{ index, term, command, atMs: line.t }];
  });
};

/** Returns when a node of the intersection applied an entry, from the log or from a snapshot. */
const findReceiptMs = (intersection: string, { index }: LogEntry, { before, lines }: Evidence) =>
  lines.find(
    (line) =>
      line.kind === 'fact' &&
      (line.event.type === 'replica.committed' || line.event.type === 'replica.restored') &&
      line.event.index >= index &&
      before.nodes.get(line.node)?.intersection === intersection,
  )?.t;

/** Returns undefined until the stop's call is committed. */
const trackCall = (stop: Stop, evidence: Evidence): TrackedCall | undefined => {
  const id = callId(stop);
  // The call may renew one that is being served.
  const log = logOf(evidence.before).map(({ cluster: _, ...entry }): LogEntry => entry);
  let tracked: TrackedCall | undefined;
  for (const entry of listEntries(id, evidence)) {
    if (tracked && entry.atMs >= tracked.untilMs) break;
    const receivedMs = findReceiptMs(stop.intersection, entry, evidence);
    const isCall = entry.command.kind === 'preempt.call';
    // An intersection that is cut off serves a cancelled call until it expires.
    if (isCall) log.push(entry);
    else if (receivedMs !== undefined) log.push({ ...entry, atMs: receivedMs });
    const call = listCalls({ log }).find((one) => one.id === id);
    if (call && (tracked || isCall)) {
      const { fromMs, untilMs } = call;
      tracked = { calledMs: entry.atMs, receivedMs, ...tracked, fromMs, untilMs };
    }
  }
  return tracked;
};

interface Green {
  readonly fromMs: number;
  toMs?: number;
}

/** Returns the greens of a stop's signal group up to `untilMs`, and its lamp at that time. */
const readLamps = ({ intersection, group }: Stop, untilMs: number, { before, lines }: Evidence) => {
  let lamp = before.intersections.get(intersection)?.lamps?.[group];
  const greens: Green[] = isGreen(lamp) ? [{ fromMs: before.t }] : [];
  for (const line of lines) {
    if (line.kind !== 'lamps' || line.intersection !== intersection || line.t > untilMs) continue;
    const current = isGreen(lamp) ? greens.at(-1) : undefined;
    lamp = line.lamps[group];
    if (!current && isGreen(lamp)) greens.push({ fromMs: line.t });
    if (current && !isGreen(lamp)) current.toMs = line.t;
  }
  return { greens, lamp };
};

const describeService = (stop: Stop, call: TrackedCall | undefined, evidence: Evidence): string => {
  const { nowMs } = evidence;
  if (!call) return 'has not received the call';
  const { calledMs, fromMs, untilMs, receivedMs = Number.POSITIVE_INFINITY } = call;
  if (receivedMs >= untilMs)
    return nowMs < untilMs ? 'has not received the call' : 'did not receive the call in time';
  if (untilMs <= fromMs) return 'had its call cancelled';
  if (nowMs < fromMs) return 'is next';
  const endMs = untilMs - CALL_END_MARGIN_MS;
  const { greens, lamp } = readLamps(stop, endMs, evidence);
  const startMs = Math.max(fromMs, calledMs, receivedMs);
  const [first, ...later] = greens.filter(({ toMs }) => toMs === undefined || toMs > startMs);
  if (!first && isFlashing(lamp)) return 'gave no green while flashing';
  if (!first) return nowMs > endMs ? 'gave no green' : 'is changing';
  const after = (atMs: number) => `after ${formatDelay(atMs - calledMs)}`;
  const hadGreen = first.fromMs <= calledMs;
  if (first.toMs === undefined)
    return hadGreen ? 'held its green' : `turned green ${after(first.fromMs)}`;
  const start = hadGreen ? '' : `turned green ${after(first.fromMs)} but `;
  const last = later.find(({ toMs }) => toMs === undefined);
  const resumption = last ? ` and regained it ${after(last.fromMs)}` : '';
  return `${start}lost its green ${after(first.toMs)}${resumption}`;
};
