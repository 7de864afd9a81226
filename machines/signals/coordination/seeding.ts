/**
 * Connects the plans of a node's district file to the log. Every node reports the digest of its file's
 * plans if the log has another for it. The leader loads its file's plans into a district that has
 * loaded none, and again when all running nodes have reported the same new digest.
 *
 * Nothing is proposed while a member could not decode it. The reducer refuses a command that has
 * become unnecessary (`district/commands/plan-set.ts`), so a proposal is simply repeated.
 */

import { assertEvent, assign, emit, enqueueActions, not, setup } from 'xstate';
import type { Emitted, FactOf } from '../../../protocol/district/events/event.ts';
import {
  batchSettings,
  diffSettings,
  digestPlans,
  hasSameValue,
  indexSettings,
  NO_PLANS_DIGEST,
  toSettings,
} from '../../../protocol/district/log/agreed-plans.ts';
import { isCommonFeature } from '../../../protocol/district/log/features.ts';
import type { Command, State } from '../../../protocol/district/log/log-commands.ts';
import { keyOfSetting } from '../../../protocol/district/log/plan-settings.ts';
import { LOAD_PART_BYTES, reportedDigestOf } from '../../district/commands/plan-set.ts';
import { type PlanFile, readPlanFile } from '../../district/commands/plan-sources.ts';
import { applyEventToState, initialState } from '../../district/replicated-state/apply-command.ts';

/** Lets the nodes of a new district register, and the view of a restarted node fill. */
const SETTLE_MS = 2_000;
/** In a district that has loaded no plans, the leader's load usually makes a report unnecessary. */
const FIRST_REPORT_MS = 4_000;

export interface SeedingInput {
  readonly id: string;
  readonly file: PlanFile;
}

export interface Context extends SeedingInput {
  readonly state: State;
  /** The term of the last entry in `state`. */
  readonly stateTerm: number;
  readonly leader: { readonly id: string; readonly term: number } | null;
  /** The other nodes of the view. */
  readonly peers: readonly string[];
}

export type Events = FactOf<
  | 'election.elected'
  | 'election.lost'
  | 'replica.committed'
  | 'replica.restored'
  | 'enrolment.replanned'
  | 'membership.joined'
  | 'membership.left'
>;

const mayPropose = ({ id, leader, state, stateTerm }: Context): boolean =>
  leader?.term === stateTerm &&
  state.members.some(({ node }) => node === id) &&
  isCommonFeature(state, 'planSet');

/** A district in which no file has plans keeps none in its log. */
const isLoadDue = (context: Context): boolean => {
  const { planSet } = context.state;
  if (context.leader?.id !== context.id) return false;
  const digest = digestPlans(context.file);
  const isDue = planSet ? !planSet.digest || planSet.due === digest : digest !== NO_PLANS_DIGEST;
  return isDue && mayPropose(context);
};

const isReportDue = (context: Context): boolean =>
  reportedDigestOf(context.state, context.id) !== digestPlans(context.file) && mayPropose(context);

/** Sends the settings that differ, and the edited ones that the file now has too. */
const buildLoad = ({ file, state }: Context): Command[] => {
  const stored = state.planSet?.settings ?? [];
  const filed = indexSettings(toSettings(file));
  const confirmed = stored.flatMap(({ isEdited, ...setting }) =>
    isEdited && hasSameValue(setting, filed.get(keyOfSetting(setting))) ? setting : [],
  );
  const changed = diffSettings(stored, toSettings(file)).map(({ after }) => after);
  const parts = batchSettings([...changed, ...confirmed], LOAD_PART_BYTES);
  return parts.map((settings, part) => {
    const isLast = part === parts.length - 1;
    const intersections = isLast && file.intersections && [...file.intersections];
    const fields = { digest: digestPlans(file), part, isLast, settings };
    return { kind: 'plans.load', ...fields, ...(intersections && { intersections }) };
  });
};

const buildReport = ({ id, file, state, peers }: Context): Command => {
  const running = new Set([id, ...peers]);
  const absent = state.members.flatMap(({ node }) => (running.has(node) ? [] : node));
  return { kind: 'plans.report', node: id, digest: digestPlans(file), absent };
};

const toRequest = (command: Command) => ({
  type: 'replica.request' as const,
  owner: 'seeding',
  ticket: 1,
  command,
});

/** Reports the digest of the plans in the node's district file, and as the leader loads them. */
export const seedingMachine = setup({
  types: {} as { input: SeedingInput; context: Context; events: Events; emitted: Emitted },
  delays: {
    load: SETTLE_MS,
    report: ({ context }) => (context.state.planSet?.digest ? SETTLE_MS : FIRST_REPORT_MS),
  },
  guards: {
    isLoadDue: ({ context }) => isLoadDue(context),
    isReportDue: ({ context }) => isReportDue(context),
    isLoadOver: not('isLoadDue'),
    isReportOver: ({ context }) => !isReportDue(context) || isLoadDue(context),
  },
  actions: {
    applyEntry: assign(({ context, event }) => {
      assertEvent(event, ['replica.committed', 'replica.restored']);
      return { state: applyEventToState(context.state, event), stateTerm: event.term };
    }),
    recordLeader: assign(({ event }) => {
      assertEvent(event, ['election.elected', 'election.lost']);
      return {
        leader: event.type === 'election.elected' ? { id: event.leader, term: event.term } : null,
      };
    }),
    recordPeer: assign(({ context, event }) => {
      assertEvent(event, ['membership.joined', 'membership.left']);
      const others = context.peers.filter((peer) => peer !== event.peer);
      return { peers: event.type === 'membership.joined' ? [...others, event.peer] : others };
    }),
    replaceFile: assign(({ event }) => {
      assertEvent(event, 'enrolment.replanned');
      return { file: readPlanFile(event) };
    }),
    proposeLoad: enqueueActions(({ context, enqueue }) => {
      for (const command of buildLoad(context)) enqueue.emit(toRequest(command));
    }),
    proposeReport: emit(({ context }) => toRequest(buildReport(context))),
  },
}).createMachine({
  id: 'seeding',
  description: "Reports the plans of the node's district file, and as the leader loads them.",
  context: ({ input }) => ({
    ...input,
    state: initialState([]),
    stateTerm: 0,
    leader: null,
    peers: [],
  }),
  initial: 'idle',
  on: {
    'replica.committed': { description: 'Applies a committed entry.', actions: 'applyEntry' },
    'replica.restored': {
      description: 'Restores the state from a snapshot.',
      actions: 'applyEntry',
    },
    'election.elected': { description: 'Records the leader.', actions: 'recordLeader' },
    'election.lost': { description: 'No leader is known any more.', actions: 'recordLeader' },
    'membership.joined': { description: 'Records a running peer.', actions: 'recordPeer' },
    'membership.left': { description: 'A peer is no longer running.', actions: 'recordPeer' },
    'enrolment.replanned': {
      description: 'Stores the changed plans of the district file.',
      actions: 'replaceFile',
    },
  },
  states: {
    idle: {
      description: 'The node has nothing to propose.',
      always: [
        { description: "The leader's plans are due.", guard: 'isLoadDue', target: 'loading' },
        {
          description: 'The log has another digest for this node.',
          guard: 'isReportDue',
          target: 'reporting',
        },
      ],
    },
    loading: {
      description: 'Proposes the plans of the file.',
      always: { description: 'They are no longer due.', guard: 'isLoadOver', target: 'idle' },
      after: {
        load: { description: 'Proposes the load.', target: 'idle', actions: 'proposeLoad' },
      },
    },
    reporting: {
      description: 'Proposes the digest of the plans in the file.',
      always: { description: 'It is no longer needed.', guard: 'isReportOver', target: 'idle' },
      after: {
        report: { description: 'Proposes the report.', target: 'idle', actions: 'proposeReport' },
      },
    },
  },
});
