/** Builders of district messages for tests of the control centre. */
import {
  type CityEvent,
  type DistrictMap,
  encodeJson,
  type Summary,
} from '../../../../gateways/city/messages.ts';
import { streamsOf, subjectsOf, toSubjectToken } from '../../../../gateways/city/subjects.ts';

export const NOW_MS = Date.UTC(2026, 11, 24, 12);

export const header = (district: string, atMs = NOW_MS) => ({ district, gateway: 'g1', atMs });

export const summary = (district: string, more: Partial<Summary> = {}): Summary => ({
  ...header(district),
  leader: 'n1',
  term: 1,
  commit: 1,
  nodes: 2,
  toldMs: 0,
  present: 2,
  intersections: 2,
  unserved: [],
  latched: [],
  flashing: [],
  dark: [],
  preempted: [],
  orders: 0,
  alarms: [],
  alarmCount: 0,
  ...more,
});

export const event = (district: string, id: string, atMs = NOW_MS): CityEvent => ({
  ...header(district, atMs),
  id,
  kind: 'agreed',
  text: 'a command was committed',
});

/** Builds a district map with intersections at the given points, each linked to the next. */
export const map = (district: string, points: readonly [number, number][]): DistrictMap => ({
  ...header(district),
  intersections: points.map(([x, y], k) => ({ id: `x${k + 1}`, x, y })),
  links: points.slice(1).map((_, k) => [k, k + 1]),
});

interface DeliveryOptions {
  /**
   * The district in whose NATS subject the message is published. Defaults to the district named in
   * the message.
   */
  readonly on?: string;
  /**
   * The district whose JetStream stream stored the message. If omitted, the message is delivered
   * directly, without being stored.
   */
  readonly from?: string;
  readonly nowMs?: number;
}

/** Wraps a summary, map or event in the envelope in which the control centre receives it. */
export const createDelivery = (
  kind: 'summary' | 'map' | 'event',
  message: { readonly district: string; readonly id?: string },
  { on = message.district, from, nowMs = NOW_MS }: DeliveryOptions = {},
) => {
  const subjects = subjectsOf(toSubjectToken(on));
  return {
    subject: kind === 'event' ? subjects.event(message.id ?? '') : subjects[kind],
    data: encodeJson(message),
    ...(from !== undefined && { origin: streamsOf(from)[kind === 'event' ? 'past' : 'last'] }),
    nowMs,
  };
};
