/**
 * Builds the messages that a gateway publishes about its district: a status summary, and an event
 * for each change. All of them are derived from an observer's state, so they cause no extra work
 * for the nodes.
 */
import { alarmText } from '../../protocol/alarm-rows.ts';
import type { DistrictAlarm } from '../../protocol/alarms.ts';
import { commandText } from '../../protocol/cluster/command-text.ts';
import { type Command, isOperators, type State } from '../../protocol/cluster/log-commands.ts';
import { nodesOf } from '../../protocol/district/queries.ts';
import type { District } from '../../protocol/district/whole-district.ts';
import { ALARMS_TOLD_MAX, type CityEvent, type DistrictMap, type Summary } from './messages.ts';

/** The publishing district and gateway, and the time on the gateway's clock. */
export interface Teller {
  readonly district: string;
  readonly gateway: string;
  readonly atMs: number;
}

/** The state of a district as seen by an observer. */
export interface Known {
  readonly state: State;
  /** The nodes in the observer's membership view. */
  readonly view: readonly string[];
  readonly leader: string | null;
  readonly term: number;
  readonly commit: number;
  readonly alarms: readonly DistrictAlarm[];
  readonly toldMs: number;
}

export const summaryOf = (
  teller: Teller,
  { state, view, leader, term, commit, alarms, toldMs }: Known,
): Summary => {
  const served = state.members.flatMap(({ intersection }) => intersection ?? []);
  const places = [...new Map(served.map((one) => [one.id, one])).values()];
  const isThere = (node: string) => view.includes(node);
  const at = (isSo: (of: (typeof places)[number]) => boolean) =>
    places.filter(isSo).map(({ id }) => id);
  const ordered = (kind: string) =>
    at(({ id }) =>
      (state.orders ?? []).some(({ intersection, order }) => intersection === id && order === kind),
    );
  const latched = new Set(
    alarms.flatMap(({ alarm, node }) => (alarm === 'lampsLatched' ? [node] : [])),
  );
  const { plan, preemptions = [], orders = [] } = state;
  return {
    ...teller,
    ...(leader !== null && { leader }),
    term,
    commit,
    toldMs,
    nodes: state.members.length,
    present: state.members.filter(({ node }) => isThere(node)).length,
    intersections: places.length,
    ...(plan && { plan: { id: plan.id, cycleS: plan.cycleS } }),
    unserved: at((one) => !nodesOf(one).every(isThere)),
    latched: at((one) => nodesOf(one).some((node) => latched.has(node))),
    flashing: ordered('flash'),
    dark: ordered('dark'),
    preempted: at(({ id }) => preemptions.some(({ intersection }) => intersection === id)),
    orders: orders.length,
    alarms: alarms.slice(0, ALARMS_TOLD_MAX),
    alarmCount: alarms.length,
  };
};

/**
 * Returns a key for detecting summary changes. It excludes timestamps, the commit index and the
 * gateway name.
 */
export const newsOf = ({ atMs: _, toldMs, commit, gateway, ...news }: Summary): string =>
  JSON.stringify(news);

export const mapOf = (teller: Teller, { intersections, links }: District): DistrictMap => {
  const placeOf = new Map(intersections.map(({ id }, place) => [id, place]));
  return {
    ...teller,
    intersections: intersections.map(({ id, position: [x, y] }) => ({ id, x, y })),
    links: links.flatMap(({ from, to }) => {
      const [one, other] = [placeOf.get(from), placeOf.get(to)];
      return one === undefined || other === undefined ? [] : [[one, other] as [number, number]];
    }),
  };
};

/**
 * Converts a committed entry to an event if it is relevant to the control centre, such as an
 * operator order or a leader change. All gateways of a district assign the same event id, because
 * they follow the same log.
 */
export const eventOfEntry = (
  teller: Teller,
  { group, index, command }: { group: string; index: number; command: Command },
): CityEvent | undefined => {
  const id = `entry ${group} ${index}`;
  const text = commandText(command);
  if (command.kind === 'term.open') {
    return { ...teller, id, kind: 'led', node: command.leader, text };
  }
  // Skip transit priority calls: they are frequent, and the cabinets' event logs record them.
  const isRoutine = command.kind === 'priority.call';
  const isTold = (isOperators(command) && !isRoutine) || command.kind.startsWith('preempt.');
  return isTold ? { ...teller, id, kind: 'agreed', text } : undefined;
};

/** Returns an event for each alarm that was raised or cleared since `before`. */
export const eventsOfAlarms = (
  teller: Teller,
  before: readonly DistrictAlarm[],
  now: readonly DistrictAlarm[],
): CityEvent[] => {
  const only = (here: readonly DistrictAlarm[], there: readonly DistrictAlarm[]) => {
    const known = new Set(there.map(idOf));
    return here.filter((one) => !known.has(idOf(one)));
  };
  const tell = (alarm: DistrictAlarm, kind: 'raised' | 'ended'): CityEvent => ({
    ...teller,
    id: `${kind} ${idOf(alarm)}`,
    kind,
    node: alarm.node,
    text: [alarmText({ ...alarm, nodes: [alarm.node] }), alarm.reason ?? []].flat().join(': '),
    sinceMs: alarm.sinceMs,
  });
  return [
    ...only(before, now).map((alarm) => tell(alarm, 'ended')),
    ...only(now, before).map((alarm) => tell(alarm, 'raised')),
  ];
};

/**
 * Identifies an alarm. The start time comes from the alarm's node, so all gateways compute the same
 * id.
 */
const idOf = ({ node, alarm, about = '', sinceMs }: DistrictAlarm): string =>
  [node, alarm, about, sinceMs].join(' ');
