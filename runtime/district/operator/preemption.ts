/** Clears preemption calls, and issues them without waiting. `preemption-tracking.ts` waits. */
import { createPreemptCommand, type Leg, type Stop } from '../../../protocol/district/log/route.ts';
import type { District } from '../../../protocol/district/resolved-district.ts';
import { type Dispatch, runCommand } from './command-runner.ts';
import { resolveLegs } from './command-targets.ts';
import { connectDirectly, type DistrictSession } from './district-session.ts';
import type { JoinOptions } from './observer.ts';
import { withObstacleSurvey } from './obstacle-survey.ts';

export interface ClearedCall extends Stop {
  readonly id: string;
  readonly index: number;
  readonly commitMs: number;
}

/**
 * Clears the preemption call at each intersection of a route. Stops without a call are skipped,
 * because a route's calls expire one by one. If no stop has a call, the district refuses.
 */
export const clearCalls = async (
  session: DistrictSession,
  route: readonly Pick<Leg, 'id' | keyof Stop>[],
): Promise<Dispatch<ClearedCall[]>> => {
  const { client } = session;
  await client.catchUp?.();
  const { preemptions = [] } = client.tentativeState?.() ?? client.state();
  const active = route.filter((leg) => preemptions.some(({ id }) => id === leg.id));
  const legs = active.length > 0 ? active : route;
  const entries = legs.map(({ id }) => ({ kind: 'preempt.clear', id }) as const);
  const { send, readCommit } = session.prepareEntries(...entries);
  const dispatch = {
    send,
    result: () =>
      legs.map(({ intersection, group, id }, k) => {
        const { index, commitMs } = readCommit(k);
        return { intersection, group, id, index, commitMs };
      }),
    undo: legs.map(({ intersection, group }) => ({
      name: 'preempt',
      operands: [intersection, group],
    })),
  };
  const callAt = (id: string) => route.find(({ intersection }) => intersection === id)?.id ?? '';
  return withObstacleSurvey(session, dispatch, {
    intersections: route.map(({ intersection }) => intersection),
    // Once the call has ended, a stage order may hold the green as well as another call.
    find: (id) =>
      session.findObstacle(id, { ownCall: callAt(id), ignores: ['startUp'] }) ??
      session.findObstacle(id, { ignores: ['startUp', 'preemption'] }),
    isOutdated: (id) => session.isServing(id, callAt(id)),
  });
};

/** Commits the preemption calls for a route without waiting for the lamps to change. */
export const preemptRoute = async (
  district: District,
  joinOptions: JoinOptions,
  { route, forS }: { route: readonly Stop[]; forS: number },
): Promise<void> => {
  await runCommand({
    connect: connectDirectly(district, joinOptions),
    prepare: (session) => {
      const commands = resolveLegs(session.state(), route, forS).map(createPreemptCommand);
      return { send: session.prepareEntries(...commands).send, result: () => undefined };
    },
  });
};
