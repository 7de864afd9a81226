/**
 * Derives preemption events (emergency vehicles) and transit priority events: the calls, and when
 * the signal serves them.
 */
import {
  computeCallPeriod,
  type EffectiveCommand,
  findEffectiveCommand,
} from '../../../machines/district/orders/active-calls.ts';
import { isGreen, type Lamps } from '../../../protocol/cabinet/lamp.ts';
import { decodeCommand } from '../../../protocol/district/log/decoded-command.ts';
import {
  PREEMPT_CALL,
  PREEMPT_DWELL,
  PREEMPT_END,
  PREEMPT_ENTRY,
  PREEMPT_EXIT,
  TRANSIT_CALL,
  TRANSIT_CALL_END,
} from '../event-codes.ts';
import type { CabinetEvent } from './cabinet-event.ts';
import type { LogEventSource, RecordingContext } from './log-event-source.ts';

/**
 * A preemption or priority call from the replicated log is recorded only after it has been active
 * for this many milliseconds. This filters out old calls, which start and end immediately when a
 * node replays the log to catch up. A journal needs that, because it lacks `calls.started`.
 */
const CALL_ACTIVE_MS_MIN = 500;

interface Call {
  readonly group: string;
  readonly kind: 'preemption' | 'transit';
  readonly fromMs: number;
  readonly untilMs: number;
  readonly logAtMs: number;
}

const CODES = {
  preemption: { begin: PREEMPT_CALL, end: PREEMPT_END },
  transit: { begin: TRANSIT_CALL, end: TRANSIT_CALL_END },
} as const;

export const createPreemptionEvents = ({
  intersection,
  numbers,
  ...timing
}: RecordingContext): LogEventSource => {
  /** The active preemption and priority calls, keyed by call id. */
  const calls = new Map<string, Call>();
  const logged = new Set<string>();
  const numberOf = (group: string): number => numbers.preemptions.get(group) ?? 0;
  const isKnown = (group: string): boolean => numbers.preemptions.has(group);

  /**
   * True if no other call of the same kind is already logged for this signal group. Overlapping
   * calls are logged as a single call.
   */
  const isAlone = ({ group, kind }: Call): boolean =>
    ![...logged].some((id) => calls.get(id)?.group === group && calls.get(id)?.kind === kind);

  const logDueCalls = (now: number): CabinetEvent[] =>
    [...calls].flatMap(([id, call]) => {
      if (logged.has(id) || now < call.logAtMs) return [];
      const isFirst = isAlone(call);
      logged.add(id);
      const parameter = numberOf(call.group);
      return isFirst ? [{ at: call.fromMs, code: CODES[call.kind].begin, parameter }] : [];
    });

  const endCall = (id: string, at: number): CabinetEvent[] => {
    const call = calls.get(id);
    calls.delete(id);
    if (!call || !logged.delete(id) || !isAlone(call)) return [];
    return [{ at, code: CODES[call.kind].end, parameter: numberOf(call.group) }];
  };

  const handleCommand = (effective: EffectiveCommand, at: number): CabinetEvent[] => {
    const command = decodeCommand(effective.command);
    if (command.kind === 'preempt.end') return endCall(command.id, at);
    if (
      command.kind !== 'preempt.call' &&
      command.kind !== 'priority.request' &&
      command.kind !== 'priority.checkOut'
    )
      return [];
    if (command.intersection !== intersection.id || !isKnown(command.group)) return [];
    const { id, group } = command;
    if (command.kind === 'priority.checkOut') return endCall(id, at);
    const known = calls.get(id);
    const { fromMs: startMs, untilMs } = computeCallPeriod(command, effective, known);
    const fromMs = Math.max(at, startMs);
    if (untilMs <= at) return endCall(id, at);
    const kind = command.kind === 'preempt.call' ? 'preemption' : 'transit';
    const times = { untilMs, logAtMs: fromMs + CALL_ACTIVE_MS_MIN };
    calls.set(id, { group, kind, fromMs: Math.min(known?.fromMs ?? fromMs, fromMs), ...times });
    return [];
  };

  const handleInput = ({ group, active }: { group: string; active: boolean }, at: number) => {
    const id = `local:${group}`;
    if (!active) return endCall(id, at);
    if (!isKnown(group)) return [];
    const times = { fromMs: at, untilMs: Infinity, logAtMs: at };
    if (!calls.has(id)) calls.set(id, { group, kind: 'preemption', ...times });
    return logDueCalls(at);
  };

  let lamps: Lamps = {};
  let greenEndMs = 0;
  let servedGroup: string | undefined;
  const handleStageChange = ({ mode, call = '' }: { mode: string; call?: string }, at: number) => {
    const group = mode === 'preempted' ? calls.get(call)?.group : undefined;
    if (group === servedGroup) return [];
    const exit =
      servedGroup === undefined
        ? []
        : [{ at, code: PREEMPT_EXIT, parameter: numberOf(servedGroup) }];
    servedGroup = group;
    if (group === undefined) return exit;
    const parameter = numberOf(group);
    const entry = { at: Math.max(greenEndMs, calls.get(call)?.fromMs ?? at), code: PREEMPT_ENTRY };
    return [...exit, { ...entry, parameter }, { at, code: PREEMPT_DWELL, parameter }];
  };

  return {
    handle: (fact, at) => {
      switch (fact.type) {
        case 'lamps.shown':
          if (Object.keys(lamps).some((id) => isGreen(lamps[id]) && !isGreen(fact.lamps[id]))) {
            greenEndMs = at;
          }
          lamps = fact.lamps;
          return [];
        case 'lamps.lost':
          return [...calls.keys()].flatMap((id) =>
            id.startsWith('local:') ? endCall(id, at) : [],
          );
        case 'lamps.input':
          return fact.input === 'preempt' ? handleInput(fact, at) : [];
        case 'replica.committed':
        case 'calls.started': {
          const effective = findEffectiveCommand({ ...fact, at }, timing);
          return effective ? handleCommand(effective, at) : [];
        }
        case 'phases.changed':
          return handleStageChange(fact, at);
        default:
          return [];
      }
    },
    collectDue: (now) => [
      ...logDueCalls(now),
      ...[...calls].flatMap(([id, { untilMs }]) => (untilMs <= now ? endCall(id, untilMs) : [])),
    ],
  };
};
