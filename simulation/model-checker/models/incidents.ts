/**
 * Model of two successive incidents, each a recovery or a board that boots apart, with operator
 * commands and merges in every order. It checks what the clusters believe. The models in `merge.ts`
 * check the protocol that moves a node.
 */
import { assign, setup } from 'xstate';
import type { Stamped } from '../../../protocol/cluster/event.ts';
import type { Emitted } from '../../../protocol/district/events/event.ts';
import { noLog } from '../abstract-log.ts';
import type { Model } from '../model.ts';
import type { NodeView, Transition } from '../node-model.ts';
import {
  type Cluster,
  COMMANDS,
  createDistrictHistory,
  findWrongBelief,
  listCurrent,
  type Step,
  takeStep,
} from './incident-history.ts';

const INCIDENTS_MAX = 2;
const COMMANDS_MAX = 2;

interface Context {
  readonly clusters: readonly Cluster[];
  readonly commands: number;
}

const listSteps = ({ clusters, commands }: Context): Step[] => {
  const places = clusters.map((_, at) => at);
  const kinds = commands < COMMANDS_MAX ? COMMANDS : [];
  const incidents: Step[] = [
    { kind: 'board' },
    ...places.map((at) => ({ kind: 'recover' as const, at })),
  ];
  return [
    ...places.flatMap((at) => kinds.map((kind) => ({ kind, at }))),
    ...(clusters.length <= INCIDENTS_MAX ? incidents : []),
    ...places.flatMap((at) =>
      places.filter((from) => from !== at).map((from) => ({ kind: 'merge' as const, from, at })),
    ),
  ];
};

/** The request for a step names it in `owner`, so that a counterexample can be read. */
const nameOf = (step: Step): string =>
  [step.kind, 'from' in step && `from ${step.from}`, 'at' in step && `at ${step.at}`]
    .filter(Boolean)
    .join(' ');

const district = setup({
  types: {} as { context: Context; events: Stamped<Extract<Emitted, { type: 'replica.request' }>> },
}).createMachine({
  id: 'district',
  context: () => ({ clusters: createDistrictHistory(), commands: 0 }),
  on: {
    'replica.request': {
      actions: assign(({ context, event }) => {
        const step = listSteps(context).find((one) => nameOf(one) === event.owner);
        if (!step) return context;
        const isCommand = COMMANDS.some((kind) => kind === step.kind);
        return {
          clusters: takeStep(context.clusters, step),
          commands: context.commands + (isCommand ? 1 : 0),
        };
      }),
    },
  },
});

const contextOf = (view: NodeView) => view.contextOf('district') as Context;

const hasCluster =
  (holds: (cluster: Cluster) => boolean) =>
  ({ after }: Transition) =>
    contextOf(after).clusters.length > INCIDENTS_MAX && contextOf(after).clusters.some(holds);

export const incidents: Model = {
  name: 'incidents',
  title: 'two successive recoveries or new boards, with commands and merges in every order',
  setup: {
    machines: { district },
    nodes: ['a'],
    inputs: () => ({ district: undefined }),
    startEvents: () => [],
  },
  bounds: { crashes: 0, drops: 0, duplicates: 0, timeouts: 0, beats: 0, requests: 6, letters: 0 },
  counts: { states: 96_066, transitions: 145_175, depth: 6 },
  limits: [
    'one intersection with a dark order, and two more commands: dark, flash, normal or a change',
    'each incident, command and merge is one step, and counts as a request; there are no keys',
  ],
  requests: (view) =>
    listSteps(contextOf(view)).map((step) => ({
      type: 'replica.request',
      owner: nameOf(step),
      ticket: 1,
      command: { kind: 'term.open', leader: 'a' },
    })),
  abstractLog: noLog,
  stepProperties: [({ after }) => contextOf(after).clusters.map(findWrongBelief).find(Boolean)],
  reachabilityStepsMax: 0,
  summary: () => null,
  sometimes: {
    'an order meets its concurrent end': hasCluster(
      (one) => listCurrent(one, ['dark', 'normal']).length > 1,
    ),
    'two changes meet': hasCluster((one) => listCurrent(one, ['change']).length > 1),
    'three files meet': hasCluster((one) => listCurrent(one, ['file']).length > 2),
  },
};
