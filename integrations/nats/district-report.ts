/**
 * What a gateway tells of its district: a summary of the present, and an event for everything that
 * changes. It is made from what an observer knows, so no node has to do anything for it.
 */
import { alarmText } from '../../protocol/alarm-rows.ts';
import type { DistrictAlarm } from '../../protocol/alarms.ts';
import { commandText } from '../../protocol/cluster/command-text.ts';
import { type Command, isOperators, type State } from '../../protocol/cluster/log-commands.ts';
import { nodesOf } from '../../protocol/district/queries.ts';
import type { District } from '../../protocol/district/whole-district.ts';
import { ALARMS_TOLD_MAX, type CityEvent, type DistrictMap, type Summary } from './messages.ts';

/** Who tells, and when by its clock. */
export interface Teller {
  readonly district: string;
  readonly gateway: string;
  readonly atMs: number;
}

/** What an observer knows of a district. */
export interface Known {
  readonly state: State;
  /** The nodes that it sees. */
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

/** Everything in a summary but times, the number of log entries and who tells it. */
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
 * The event of a committed entry, if it concerns people at the centre: what was ordered, and who
 * leads. Every gateway of the district gives it the same id, because the log is the same for all.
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
  // Buses call all the time, and the logs of the cabinets have them.
  const isRoutine = command.kind === 'priority.call';
  const isTold = (isOperators(command) && !isRoutine) || command.kind.startsWith('preempt.');
  return isTold ? { ...teller, id, kind: 'agreed', text } : undefined;
};

/** The events of alarms that were raised or ended since `before`. */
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

/** Its node says since when it stands, so all gateways know the same instant. */
const idOf = ({ node, alarm, about = '', sinceMs }: DistrictAlarm): string =>
  [node, alarm, about, sinceMs].join(' ');
