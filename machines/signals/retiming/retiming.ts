/**
 * Adjusts the running plan to the measured traffic while this node is the leader. Every ten minutes
 * it requests a search (`adjustment-search.ts`), which runs outside the node, and proposes what
 * that finds. The next review compares the measured waits with those from before, and keeps or
 * undoes the adjustment. The log holds the earlier measurement, so a new leader completes the trial.
 *
 * Safety does not depend on an adjustment, which reaches the signals as a change of plan
 * (`coordination.ts`). A result is refused if the plan has changed during the search.
 */

import { assertEvent, assign, enqueueActions, setup } from 'xstate';
import type { Emitted, FactOf, InboundMessageOf } from '../../../protocol/district/events/event.ts';
import type { TrafficReport } from '../../../protocol/district/events/retiming-job.ts';
import type { Command, State } from '../../../protocol/district/log/log-commands.ts';
import { descriptionOf } from '../../../protocol/district/log/roster.ts';
import { nodesOf } from '../../../protocol/district/queries.ts';
import { type Pairs, withPair } from '../../collections/immutable-map.ts';
import { listAdjustments, runningPlanOf } from '../../district/commands/adjustments.ts';
import { applyEventToState, initialState } from '../../district/replicated-state/apply-command.ts';
import { measuresWorse, measureTraffic } from './adjustment-trial.ts';
import { surveyDistrict } from './retiming-scope.ts';

/** Matches the period over which a node averages its flows. */
const REVIEW_INTERVAL_MS = 600_000;
/** The time in which the signals reach their new offsets, and the queues of the transition clear. */
const TRANSITION_MS = 300_000;
/** A node reports once a minute while its sensors work. */
const REPORT_AGE_MAX_MS = 180_000;
/** The number of reviews of a plan that leave intersections alone after an adjustment was undone there. */
const HELD_REVIEWS = 12;

export interface RetimingInput {
  readonly id: string;
}

export interface Context extends RetimingInput {
  readonly state: State;
  readonly reports: Pairs<TrafficReport & { readonly atMs: number }>;
  readonly hasNewReport: boolean;
  /** The number of reviews since each adjustment was undone, by its `basedOn`. */
  readonly holds: Pairs<number>;
}

export type Events =
  | FactOf<
      | 'election.elected'
      | 'election.lost'
      | 'replica.committed'
      | 'replica.restored'
      | 'arrivals.counted'
      | 'search.found'
    >
  | InboundMessageOf<'arrivals.tell'>;

const request = (command: Command) =>
  ({ type: 'replica.request', owner: 'retiming', ticket: 0, command }) as const;

/**
 * Proposes adjustments of the running plan while this node is the leader. It requests each search with
 * `search.start`, and expects the result as `search.found`.
 */
export const retimingMachine = setup({
  types: {} as { input: RetimingInput; context: Context; events: Events; emitted: Emitted },
  delays: {
    review: ({ context: { state } }) =>
      REVIEW_INTERVAL_MS + (listAdjustments(state).some(({ trial }) => trial) ? TRANSITION_MS : 0),
  },
  guards: {
    isSelfElected: ({ context, event }) => {
      assertEvent(event, 'election.elected');
      return event.leader === context.id;
    },
    changesTiming: ({ context: { state }, event }) => {
      assertEvent(event, 'replica.committed');
      return runningPlanOf(applyEventToState(state, event)) !== runningPlanOf(state);
    },
  },
  actions: {
    applyEntry: assign(({ context, event }) => {
      assertEvent(event, ['replica.committed', 'replica.restored']);
      return { state: applyEventToState(context.state, event) };
    }),
    forgetReports: assign({ reports: [], holds: [] }),
    /** Ignores a report from a node that does not control the intersection. */
    recordReport: assign(({ context, event }) => {
      assertEvent(event, ['arrivals.tell', 'arrivals.counted']);
      const { intersection: id, flows, waiting = 0, hasBorder = false, at: atMs } = event;
      const node = event.type === 'arrivals.tell' ? event.from : context.id;
      const intersection = descriptionOf(context.state, id);
      if (!intersection || !nodesOf(intersection).includes(node)) return {};
      const recent = context.reports.filter(([, one]) => one.atMs >= atMs - REPORT_AGE_MAX_MS);
      return {
        reports: withPair(recent, id, { flows, waiting, hasBorder, atMs }),
        hasNewReport: true,
      };
    }),
    review: enqueueActions(({ context, enqueue }) => {
      const { state, holds, hasNewReport } = context;
      // Only a newer report displaces the old ones, and none arrives if all sensors have failed.
      const reports = hasNewReport ? context.reports : [];
      enqueue.assign({ reports, hasNewReport: false });
      const survey = surveyDistrict(state, reports);
      if (typeof survey !== 'object' || reports.length === 0) return;
      const adjustments = listAdjustments(state);
      const counts = new Map(holds);
      const skipped: string[] = [];
      for (const { plan, intersections, basedOn, trial, isUndone } of adjustments) {
        const reviews = isUndone ? (counts.get(basedOn) ?? 0) + 1 : 0;
        if (isUndone) counts.set(basedOn, Math.min(reviews, HELD_REVIEWS));
        else counts.delete(basedOn);
        if (trial || (isUndone && reviews <= HELD_REVIEWS)) skipped.push(...intersections);
        const own = reports.flatMap(([id, report]) => (intersections.includes(id) ? report : []));
        if (!trial || own.length === 0) continue;
        const [before, after] = [trial.measured, measureTraffic(own)];
        const verdict = { isKept: !measuresWorse(before, after), before, after };
        enqueue.emit(request({ kind: 'plan.assess', plan, intersections, basedOn, ...verdict }));
      }
      const stored = new Set(state.adjustments?.map(({ basedOn }) => basedOn));
      enqueue.assign({ holds: [...counts].filter(([basedOn]) => stored.has(basedOn)) });
      const adjusted = adjustments.flatMap(({ timings }) => timings);
      enqueue.emit({ type: 'search.start', job: { ...survey, adjusted, skipped } });
    }),
    proposeAdjustments: enqueueActions(({ event, enqueue }) => {
      assertEvent(event, 'search.found');
      for (const one of event.adjustments) enqueue.emit(request({ kind: 'plan.adjust', ...one }));
    }),
  },
}).createMachine({
  id: 'retiming',
  description: 'Adjusts the running plan to the measured traffic while this node is the leader.',
  context: ({ input: { id } }) => ({
    id,
    state: initialState([]),
    reports: [],
    hasNewReport: false,
    holds: [],
  }),
  initial: 'following',
  on: {
    'replica.committed': { description: 'Applies a committed entry.', actions: 'applyEntry' },
    'replica.restored': {
      description: 'Restores the state from a snapshot.',
      actions: 'applyEntry',
    },
    'election.elected': [
      {
        description: 'This node was elected leader.',
        guard: 'isSelfElected',
        target: '.measuring',
      },
      { description: 'Another node was elected leader.', target: '.following' },
    ],
    'election.lost': { description: 'No leader is known any more.', target: '.following' },
  },
  states: {
    following: { description: 'This node is not the leader.', entry: 'forgetReports' },
    measuring: {
      description: 'Collects the reports of the intersections under the running timing.',
      after: {
        review: {
          description: 'Review interval: assesses the last adjustments, and requests a search.',
          target: 'measuring',
          reenter: true,
          actions: 'review',
        },
      },
      on: {
        'replica.committed': [
          {
            description: 'The running timing has changed: measures anew.',
            guard: 'changesTiming',
            target: 'measuring',
            reenter: true,
            actions: 'applyEntry',
          },
          { description: 'Applies a committed entry.', actions: 'applyEntry' },
        ],
        'arrivals.tell': {
          description: 'Records the traffic that a peer has measured.',
          actions: 'recordReport',
        },
        'arrivals.counted': {
          description: 'Records the traffic that this node has measured.',
          actions: 'recordReport',
        },
        'search.found': {
          description: 'Proposes the adjustments that the search has found.',
          actions: 'proposeAdjustments',
        },
      },
    },
  },
});
