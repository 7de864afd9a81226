/** Preemptions that meet a failure. `checks/call-invariants.ts` checks that they end on time. */
import { callId } from '../../protocol/district/log/route.ts';
import { CALL_TOLERANCE_MS } from '../checks/call-invariants.ts';
import type { Scene } from './incident-scene.ts';
import { converge } from './incident-settlement.ts';
import { leaderOf } from './workload.ts';

/** Time for a node to start, and for the district to converge. */
const RETURN_MS = 30_000;

/** Places or renews a call at the focus, and returns when its time is over. */
export const placeCall = (
  { field, rng, focus }: Scene,
  forS = rng.pick([5, 15, 40, 90]),
): number => {
  const { simulation } = field;
  const { id: intersection, stages } = field.intersectionOf(focus);
  const stop = { intersection, group: stages[0]?.green[0] ?? '' };
  const call = { ...stop, id: callId(stop), afterS: rng.pick([0, 0, 6]), forS };
  const lifetimeMs = (call.afterS + forS) * 1000;
  simulation.invariants.calls.register(call, lifetimeMs);
  simulation.node(leaderOf(simulation) ?? focus).propose({ kind: 'preempt.call', ...call });
  return simulation.now() + lifetimeMs;
};

/** Takes nodes out of the district for a time. `converge` brings them back. */
const interrupt = ({ field, rng }: Scene, nodes: readonly string[], forMs: number): void => {
  const fault = rng.pick(['cut', 'off', 'stall'] as const);
  if (fault === 'off') field.switchOff(nodes);
  else if (fault === 'cut') field.disconnect(nodes);
  else for (const node of nodes) field.simulation.stall(node, forMs);
};

/** A call is placed shortly before or after its node, the leader, a majority or all nodes fail. */
export const missCall = async (scene: Scene) => {
  const { field, rng, focus } = scene;
  const { simulation } = field;
  const leader = leaderOf(simulation) ?? focus;
  const victims = rng.pick([[focus], [focus], [leader], field.listOthers([leader]), field.nodes]);
  const outageMs = rng.between(1_000, 45_000);
  const isPlacedFirst = victims.includes(leader) || rng.chance(0.4);
  if (!isPlacedFirst) interrupt(scene, victims, outageMs);
  const untilMs = placeCall(scene);
  if (isPlacedFirst) {
    await field.wait(rng.pick([rng.between(0, 30), rng.between(500, 4_000)]));
    interrupt(scene, victims, outageMs);
  }
  await field.wait(outageMs);
  await converge(field);
  const { state } = simulation.node(leaderOf(simulation) ?? leader).observed.replica() ?? {};
  // The leader has stayed in office, so it has committed the call and knows its age.
  const isKnown = !victims.includes(leader) && field.hasMajority(field.listOthers(victims));
  const checkMs = untilMs - CALL_TOLERANCE_MS;
  if (isKnown && !state?.orders && simulation.now() + RETURN_MS < checkMs) {
    await field.wait(checkMs - simulation.now());
    if (!simulation.invariants.calls.isServing(focus))
      field.fail('calls are served', focus, `${focus} serves no call 2 s before its end`);
  }
  await field.wait(Math.max(0, untilMs - simulation.now()) + 2 * CALL_TOLERANCE_MS);
};
