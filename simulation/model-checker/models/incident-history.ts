/**
 * The clusters of one district through several incidents, without a network. Each step runs the real
 * code for commands, recovery and state transfers on whole replicated states. Beside each state
 * stands the list of commands that its cluster knows, from which alone the expected lamps follow.
 */

import { isDisputed, isUndecided } from '../../../machines/district/commands/merge-records.ts';
import { buildEntry } from '../../../machines/district/merge/transfer/part-entry.ts';
import { recoverState } from '../../../machines/district/merge/transfer/recovered-state.ts';
import { buildParts } from '../../../machines/district/merge/transfer/state-transfer.ts';
import { apply, initialState } from '../../../machines/district/replicated-state/apply-command.ts';
import { digestOf } from '../../../protocol/digest.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import { NODE_FEATURES } from '../../../protocol/district/log/features.ts';
import type { Command, State } from '../../../protocol/district/log/log-commands.ts';
import { descriptionOf } from '../../../protocol/district/log/roster.ts';

/** `change` sets a description that no other command sets. */
export const COMMANDS = ['dark', 'flash', 'normal', 'change'] as const;

export type Step =
  | { readonly kind: (typeof COMMANDS)[number]; readonly at: number }
  /** Recovers a copy of a cluster's store, while the cluster itself goes on. */
  | { readonly kind: 'recover'; readonly at: number }
  /** Boots an empty board with a wrong file apart from all others. */
  | { readonly kind: 'board' }
  /** A node hands its store over. The others of its cluster stay behind, and may do so later. */
  | { readonly kind: 'merge'; readonly from: number; readonly at: number };

interface Known {
  readonly id: string;
  readonly kind: (typeof COMMANDS)[number] | 'file';
  /** The maximum green, which tells the descriptions apart. */
  readonly maxGreenS?: number;
  readonly seen: readonly string[];
}

export interface Cluster {
  readonly state: State;
  readonly known: readonly Known[];
}

const describe = (maxGreenS: number): Intersection => ({
  id: 'x',
  node: 'a',
  groups: [{ id: 'p', kind: 'vehicle', minGreenS: 4, maxGreenS, amberS: 3, redClearanceS: 1 }],
  conflicts: [],
  position: [0, 0],
  yields: [],
  stages: [{ id: 's', green: ['p'] }],
});

const found = (index: number): Cluster => {
  const maxGreenS = 10 + index;
  const member = { node: 'a', store: `s${index}`, links: [], features: [...NODE_FEATURES] };
  const commands: Command[] = [
    { kind: 'term.open', leader: 'a', origin: { cluster: `c${index}`, term: 1 } },
    { kind: 'district.admit', ...member, intersection: describe(maxGreenS) },
  ];
  const file = { id: `file${index}`, kind: 'file', maxGreenS, seen: [] } as const;
  return { state: commands.reduce(apply, initialState([])), known: [file] };
};

const submit = ({ state, known }: Cluster, at: number, kind: Known['kind']): Cluster => {
  const count = known.filter(({ id }) => id.startsWith(`${at}.`)).length;
  const [id, maxGreenS] = [`${at}.${count}`, 100 * (at + 1) + count];
  const from = digestOf(descriptionOf(state, 'x'));
  const change = { node: 'a', store: 's', links: [], change: { id, from } };
  const command: Command =
    kind === 'dark' || kind === 'flash'
      ? { kind: 'order.give', intersection: 'x', order: kind }
      : kind === 'normal'
        ? { kind: 'order.end', intersection: 'x' }
        : { kind: 'district.admit', ...change, intersection: describe(maxGreenS) };
  const next = apply(state, { ...command, requestId: id });
  if (next === state) return { state, known };
  const entry = {
    id,
    kind,
    ...(kind === 'change' && { maxGreenS }),
    seen: known.map((one) => one.id),
  };
  return { state: next, known: [...known, entry] };
};

const toSource = (state: State) => ({ state, group: '', index: 0, term: 1 });

/** Returns the state after a leader has appended all parts of the transfer of another state. */
export const applyTransfer = (ours: State, theirs: State): State =>
  buildParts(toSource(theirs), { countdowns: {} }).reduce((state, part) => {
    const entry = buildEntry(state, { ...part, group: '' });
    return entry ? apply(state, entry) : state;
  }, ours);

const merge = (ours: Cluster, theirs: Cluster): Cluster => {
  const added = theirs.known.filter(({ id }) => !ours.known.some((one) => one.id === id));
  const known = [...ours.known, ...added].sort((a, b) => (a.id < b.id ? -1 : 1));
  return { state: applyTransfer(ours.state, theirs.state), known };
};

/** A district with a dark order, which every later cluster but a new board has seen. */
export const createDistrictHistory = (): Cluster[] => [submit(found(0), 0, 'dark')];

export const takeStep = (clusters: readonly Cluster[], step: Step): readonly Cluster[] => {
  if (step.kind === 'board') return [...clusters, found(clusters.length)];
  const [own, other] = [clusters[step.at], step.kind === 'merge' && clusters[step.from]];
  if (!own) return clusters;
  if (step.kind === 'recover') {
    const state = recoverState(toSource(own.state), `c${clusters.length}`);
    return [...clusters, { ...own, state }];
  }
  if (step.kind === 'merge') return other ? clusters.with(step.at, merge(own, other)) : clusters;
  return clusters.with(step.at, submit(own, step.at, step.kind));
};

/** Returns the commands of these kinds that no other one of them has seen. */
export const listCurrent = ({ known }: Cluster, kinds: readonly Known['kind'][]): Known[] => {
  const all = known.filter(({ kind }) => kinds.includes(kind));
  return all.filter(({ id }) => !all.some(({ seen }) => seen.includes(id)));
};

const hasAlarm = ({ state }: Cluster, kind: string): boolean =>
  state.registers?.conflicts.some(({ target }) => target[0] === kind) === true;

const findWrongLamps = (cluster: Cluster): string | undefined => {
  const current = new Set(
    listCurrent(cluster, ['dark', 'flash', 'normal']).map(({ kind }) => kind),
  );
  const expected = (['dark', 'flash'] as const).find((kind) => current.has(kind)) ?? 'normal';
  const actual = cluster.state.orders?.map(({ order }) => order).join() ?? 'normal';
  if (actual !== expected) return `x is ${actual} instead of ${expected}`;
  return current.size > 1 === hasAlarm(cluster, 'order')
    ? undefined
    : 'the alarm about the orders is wrong';
};

const findWrongDescription = (cluster: Cluster): string | undefined => {
  const changes = listCurrent(cluster, ['change']);
  const current = changes.length > 0 ? changes : listCurrent(cluster, ['file']);
  const { state } = cluster;
  const agreed = descriptionOf(state, 'x')?.groups[0]?.maxGreenS;
  if (!current.some(({ maxGreenS }) => maxGreenS === agreed))
    return 'x has a description that was replaced';
  const isOpen = current.length > 1;
  if (isUndecided(state, 'x') !== (isOpen && changes.length === 0))
    return 'x must stop exactly if only files describe it and differ';
  const isReported =
    isDisputed(state, 'x') === isOpen && hasAlarm(cluster, 'description') === isOpen;
  return isReported ? undefined : 'the alarm about the descriptions is wrong';
};

/** Returns how a cluster differs from what the commands that it knows require. */
export const findWrongBelief = (cluster: Cluster): string | undefined =>
  findWrongLamps(cluster) ?? findWrongDescription(cluster);
