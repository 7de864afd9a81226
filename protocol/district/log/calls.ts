/** The preemption and transit priority calls that nodes report to operators (`node.alarms`). */

import { nameSchema } from '../../cluster/log-commands.ts';
import { type Static, Type } from '../../schema.ts';
import { formatTimeSpan } from '../../time-span.ts';
import { entityId } from '../district.ts';
import { decodeCommand } from './decoded-command.ts';
import { type Command, PREEMPTIONS_MAX, type State } from './log-commands.ts';

/** Maximum number of transit priority calls that a node counts down. The oldest is dropped. */
export const PRIORITY_CALLS_MAX = 64;
export const CALLS_MAX = PREEMPTIONS_MAX + PRIORITY_CALLS_MAX;

export const callKindSchema = Type.Enum(['preemption', 'priority']);

export const callStatusSchema = Type.Object(
  {
    kind: callKindSchema,
    id: nameSchema,
    intersection: entityId,
    group: entityId,
    isActive: Type.Optional(
      Type.Boolean({
        description: 'True if the intersection serves the call. Absent if no node has said.',
      }),
    ),
    startsInMs: Type.Optional(
      Type.Number({ minimum: 0, description: 'The rest of the delay before the call begins.' }),
    ),
    leftMs: Type.Optional(
      Type.Number({ minimum: 0, description: 'The time until the call expires, if it is known.' }),
    ),
  },
  { title: 'Call status', description: 'A call over the network that is active or waiting.' },
);
export type CallStatus = Static<typeof callStatusSchema>;

/**
 * Returns the calls that are active or waiting, sorted by intersection.
 *
 * @param reports The latest `node.alarms` of each node.
 * @param state Adds the preemptions that no node has reported, as under a leader of an earlier
 * release. They have no times.
 */
export const listCalls = (
  reports: readonly { readonly calls?: readonly CallStatus[] }[],
  state?: Pick<State, 'preemptions'>,
): CallStatus[] => {
  const committed = (state?.preemptions ?? [])
    .filter(({ isLocal }) => !isLocal)
    .map(({ id, intersection, group }) => ({
      kind: 'preemption' as const,
      id,
      intersection,
      group,
    }));
  const byKey = new Map<string, CallStatus>();
  for (const call of [...committed, ...reports.flatMap(({ calls = [] }) => calls)]) {
    const key = `${call.kind} ${call.id}`;
    const known = byKey.get(key);
    byKey.set(key, known?.isActive ? { ...call, ...known } : { ...known, ...call });
  }
  return [...byKey.values()].sort((a, b) => a.intersection.localeCompare(b.intersection));
};

const formatWholeSeconds = (ms: number): string => formatTimeSpan(Math.ceil(ms / 1000) * 1000);

/** Formats a call without its intersection, such as `preemption for EW, active, ends in 12 s`. */
export const formatCall = ({ kind, group, isActive, startsInMs, leftMs }: CallStatus): string =>
  [
    `${kind === 'priority' ? 'transit priority' : kind} for ${group}`,
    isActive === undefined ? 'state unknown' : isActive ? 'active' : 'waiting',
    startsInMs && `begins in ${formatWholeSeconds(startsInMs)}`,
    leftMs !== undefined && `ends in ${formatWholeSeconds(leftMs)}`,
  ]
    .filter(Boolean)
    .join(', ');

/** A call that an operator or a gateway has placed, as opposed to a cabinet's contact. */
export type NetworkCall = Extract<Command, { kind: 'preempt.call' | 'priority.call' }>;

/** True for the commands that start or renew a call whose time all nodes count down. */
export const isNetworkCall = (command: Command): boolean =>
  (command.kind === 'preempt.call' && !command.isLocal) ||
  decodeCommand(command).kind === 'priority.request';
