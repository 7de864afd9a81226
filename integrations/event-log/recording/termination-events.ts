/** Derives phase termination events: gap-out, max-out and force-off. */
import { isGreen, type Lamps } from '../../../protocol/cabinet/lamp.ts';
import { isShared } from '../../../protocol/district/queries.ts';
import { FORCE_OFF, GAP_OUT, MAX_OUT } from '../event-codes.ts';
import type { CabinetEvent } from './cabinet-event.ts';
import type { LogEventSource, RecordingContext } from './controller-events.ts';

const REASONS = { gapOut: GAP_OUT, maxOut: MAX_OUT } as const;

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
  let previous: Lamps = {};
  let ended: { readonly at: number; readonly parameter: number }[] = [];
  return {
    handle: (fact, at): CabinetEvent[] => {
      if (fact.type === 'lamps.shown') {
        const { lamps } = fact;
        const justEnded = phases.filter(({ id }) => isGreen(previous[id]) && !isGreen(lamps[id]));
        ended.push(...justEnded.map(({ phase }) => ({ at, parameter: phase })));
        previous = lamps;
        if (!isForced) return [];
      } else if (fact.type !== 'phases.changed') {
        // If the lamp driver disconnects or rejects a command, the node did not end the green, so
        // no termination reason is logged.
        if (fact.type === 'lamps.lost' || fact.type === 'lamps.refused') ended = [];
        return [];
      }
      const reason = fact.type === 'phases.changed' ? fact.endedBy : undefined;
      const code = reason === undefined ? FORCE_OFF : REASONS[reason];
      const events = ended.map((one) => ({ ...one, code }));
      ended = [];
      return events;
    },
  };
};
