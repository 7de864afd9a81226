/**
 * Converts a journal into the event logs of a district's intersections. A journal has no sensor
 * readings, so the logs contain no detector events or vehicle calls.
 */
import type { Fact } from '../../../protocol/district/events/event.ts';
import type { JournalLine } from '../../../protocol/district/journal/journal.ts';
import {
  createPlanNumberLookup,
  type DistrictNumbers,
} from '../../../protocol/district/numbers.ts';
import { nodesOf } from '../../../protocol/district/queries.ts';
import type { District } from '../../../protocol/district/resolved-district.ts';
import type { LogEvent } from '../log-event.ts';
import type { CabinetEvent } from './cabinet-event.ts';
import { createControllerEvents } from './controller-events.ts';
import { createLampEvents, type LampEvents } from './lamp-events.ts';
import type { LogEventSource, RecordingContext } from './log-event-source.ts';

interface Cabinet {
  readonly device: string;
  readonly lamps: LampEvents;
  /** The event source of each node, keyed by node id. */
  readonly controllers: ReadonlyMap<string, Required<LogEventSource>>;
}

export interface JournalEvents {
  /** Returns the log events for a journal line. Some events may be backdated. */
  readonly read: (line: JournalLine) => LogEvent[];
  /**
   * Returns the log events for a node-internal event that is not written to the journal, such as a
   * sensor reading.
   */
  readonly handle: (node: string, fact: Fact, at: number) => LogEvent[];
}

export const createJournalEvents = (
  { intersections }: Pick<District, 'intersections'>,
  numbers: DistrictNumbers,
  options: Pick<RecordingContext, 'clockLeadS'> = {},
): JournalEvents => {
  const planNumber = createPlanNumberLookup(numbers);
  const byIntersection = new Map<string, Cabinet>();
  const byNode = new Map<string, Cabinet>();
  for (const intersection of intersections) {
    const own = numbers.intersections.get(intersection.id);
    if (!own) continue;
    const context = { intersection, numbers: own, planNumber, ...options };
    const nodes = nodesOf(intersection);
    const cabinet = {
      device: `${own.device}`,
      lamps: createLampEvents(intersection, own),
      controllers: new Map(nodes.map((node) => [node, createControllerEvents(node, context)])),
    };
    byIntersection.set(intersection.id, cabinet);
    for (const node of nodes) byNode.set(node, cabinet);
  }
  const withDevice = ({ device }: Cabinet, events: readonly CabinetEvent[]): LogEvent[] =>
    events.map((event) => ({ ...event, device }));
  const handle = (node: string, fact: Fact, at: number): LogEvent[] => {
    const cabinet = byNode.get(node);
    const controller = cabinet?.controllers.get(node);
    if (!cabinet || !controller) return [];
    return withDevice(cabinet, [...controller.collectDue(at), ...controller.handle(fact, at)]);
  };
  return {
    handle,
    read: (line) => {
      if (line.kind === 'fact') return handle(line.node, line.event, line.t);
      if (line.kind === 'timetable')
        return handle(line.node, { type: 'timetable.selected', plan: line.plan }, line.t);
      if (line.kind === 'activity' && line.terminations) {
        const { node, intersection, terminations, t } = line;
        return handle(node, { type: 'phases.terminated', intersection, terminations }, t);
      }
      const cabinet = line.kind === 'lamps' ? byIntersection.get(line.intersection) : undefined;
      if (line.kind !== 'lamps' || !cabinet) return [];
      const fact: Fact = { type: 'lamps.shown', lamps: line.lamps };
      return [
        ...withDevice(cabinet, cabinet.lamps.update(line.t, line.lamps)),
        ...[...cabinet.controllers.keys()].flatMap((node) => handle(node, fact, line.t)),
      ];
    },
  };
};
