/** Supplies examples of the events of `clusterMember`, to a machine that handles them. */
import type { AnyStateMachine } from 'xstate';
import type { RoleEvent } from '../../protocol/cluster/application-events.ts';
import type { Context, EventDomain } from './event-domain.ts';

type Examples = { [Event in RoleEvent as Event['type']]: (id: string) => Omit<Event, 'type'>[] };

/** `id` is the member's own. The others sort before and after it. */
const EXAMPLES: Examples = {
  'cluster.leading': () => [
    { cluster: 'c1', term: 3 },
    { cluster: 'c1', term: 4 },
    { cluster: 'c2', term: 1 },
  ],
  'cluster.following': (id) => [{ leader: `${id}2` }, { leader: null }],
  'cluster.membersChanged': (id) => [
    { members: [id, `${id}2`] },
    { members: [id] },
    { members: ['0', id, `${id}2`] },
    { members: ['0', id, `${id}2`, `${id}3`, `${id}4`] },
  ],
  'cluster.failed': () => [{ reason: 'another process has this id' }],
};

/** Adds the examples of each handled event that the user's own domain does not describe. */
export const addClusterEvents = (machine: AnyStateMachine, domain: EventDomain): EventDomain => {
  const { events = [], values = {}, leaves = [] } = domain;
  const hasValues = (type: string, example: object = {}) =>
    Object.keys(values).some((key) => key.startsWith(`${type} `) || key in example);
  const added = Object.entries(EXAMPLES).filter(
    ([type, list]) =>
      machine.events.some((handled) => handled === type || handled === 'cluster.*') &&
      !leaves.includes(type) &&
      !hasValues(type, list('')[0]),
  );
  if (added.length === 0) return domain;
  const listEvents = (context: Context) => {
    const given = typeof events === 'function' ? events(context) : events;
    const id = typeof context?.['id'] === 'string' ? context['id'] : 'a';
    const missing = added.filter(([type]) => given.every((event) => event.type !== type));
    return [
      ...given,
      ...missing.flatMap(([type, list]) => list(id).map((one) => ({ type, ...one }))),
    ];
  };
  return { ...domain, events: listEvents, leaves: [...leaves, ...added.map(([type]) => type)] };
};
