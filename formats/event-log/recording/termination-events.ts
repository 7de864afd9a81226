/**
 * Derives phase termination events: gap-out, max-out and force-off. The controller reports each
 * reason around the end of the green, before or after the lamps. Journals of earlier releases have
 * only the `endedBy` of the next stage.
 */
import { isGreen, type Lamps } from '../../../protocol/cabinet/lamp.ts';
import { isShared } from '../../../protocol/district/queries.ts';
import type { Termination } from '../../../protocol/district/status/green-reasons.ts';
import { FORCE_OFF, GAP_OUT, MAX_OUT } from '../event-codes.ts';
import type { CabinetEvent } from './cabinet-event.ts';
import type { LogEventSource, RecordingContext } from './log-event-source.ts';
import { createPhaseLamps } from './phase-lamps.ts';

type Reason = Termination['reason'];

const CODES = { gapOut: GAP_OUT, maxOut: MAX_OUT, forceOff: FORCE_OFF } as const;

export const createTerminationEvents = ({
  intersection,
  numbers,
}: RecordingContext): LogEventSource => {
  const phases = intersection.groups.flatMap(({ id, kind }) => {
    const phase = numbers.groups.get(id);
    return kind === 'pedestrian' || phase === undefined ? [] : [{ id, phase }];
  });
  // At an intersection that several nodes control, each green has an end time that is fixed in
  // advance, so every termination is logged as a force-off.
  const isForced = isShared(intersection);
  const toPhaseLamps = createPhaseLamps(intersection);
  let previous: Lamps = {};
  let ended: { readonly id: string; readonly at: number; readonly parameter: number }[] = [];
  const reported = new Map<string, Reason>();
  /** True once the node has named a rule. It then does so for every green that it ends itself. */
  let namesRules = false;

  /** Logs the ended greens that have a reason, or else `fallback`. */
  const collect = (fallback?: Reason): CabinetEvent[] => {
    const events: CabinetEvent[] = [];
    ended = ended.filter(({ id, ...event }) => {
      const reason = reported.get(id) ?? fallback;
      reported.delete(id);
      if (reason) events.push({ ...event, code: CODES[reason] });
      return !reason;
    });
    return events;
  };

  return {
    handle: (fact, at): CabinetEvent[] => {
      switch (fact.type) {
        case 'lamps.shown': {
          // The controller gives no reason for an arrow that turns permissive without amber.
          const justEnded = phases.filter(
            ({ id }) => isGreen(previous[id]) && !isGreen(fact.lamps[id]),
          );
          ended.push(...justEnded.map(({ id, phase }) => ({ id, at, parameter: phase })));
          previous = toPhaseLamps(fact.lamps);
          return collect(isForced ? 'forceOff' : undefined);
        }
        case 'phases.terminated':
          for (const { group, reason, rule } of fact.terminations) {
            namesRules ||= rule !== undefined;
            const isKnown = isGreen(previous[group]) || ended.some(({ id }) => id === group);
            if (isKnown) reported.set(group, reason);
          }
          return collect();
        case 'phases.changed':
          if (namesRules) ended = [];
          return collect(fact.endedBy ?? 'forceOff');
        // If the lamp driver disconnects or rejects a command, the node did not end the green, so
        // no termination reason is logged.
        case 'lamps.lost':
        case 'lamps.refused':
          ended = [];
          reported.clear();
          return [];
        default:
          return [];
      }
    },
  };
};
