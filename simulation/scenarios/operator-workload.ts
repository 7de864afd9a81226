/**
 * The operators of a simulation. They give and cancel overrides through random nodes, while the
 * hosts' clocks go wrong and responses get lost. The simulation's faults add stopped nodes.
 */
import { COMMIT_TIMEOUT_MS } from '../../actors/requests/request-client.ts';
import type { Command } from '../../protocol/district/log/log-commands.ts';
import type { Random } from '../district/random.ts';
import type { Simulation } from '../district/simulation.ts';

const DURATION_MS_MIN = 10_000;
const DURATION_MS_MAX = 90_000;
/** The share of commands whose client receives nothing until the command has timed out. */
const TIMEOUT_RATIO = 0.1;
const SILENCE_MS = COMMIT_TIMEOUT_MS + 1_000;
const HOUR_MS = 3_600_000;
/** Typical clock errors: a wrong time zone in either direction, and a board without a battery. */
const CLOCK_ERRORS_MS = [2 * HOUR_MS, -HOUR_MS, 1000 * HOUR_MS, -1000 * HOUR_MS];

const drawCommand = (
  simulation: Simulation,
  rng: Random,
  wallMs: number,
): Extract<Command, { kind: 'order.give' | 'order.end' }> => {
  const { intersections } = simulation.district;
  const { id: intersection, stages } = rng.pick(intersections);
  const order = rng.pick(['flash', 'dark', 'stage', 'end'] as const);
  const others = intersections.map(({ id }) => id).filter((id) => id !== intersection);
  const isForAll = order !== 'stage' && rng.chance(0.15);
  const targets = { intersection, ...(isForAll && { alsoAt: others }) };
  if (order === 'end') return { kind: 'order.end', ...targets };
  const forMs = Math.round(rng.between(DURATION_MS_MIN, DURATION_MS_MAX));
  return {
    kind: 'order.give',
    ...targets,
    order,
    allowsAbsent: true,
    ...(order === 'stage' && { of: rng.pick(stages).id }),
    ...(rng.chance(0.7) && { forMs, untilMs: wallMs + forMs }),
  };
};

/** Cuts all links towards a node, so that its commands arrive but it learns no outcome. */
const silence = (simulation: Simulation, node: string): void => {
  for (const other of simulation.ids.filter((id) => id !== node)) {
    simulation.cut(other, node);
    simulation.at(simulation.now() + SILENCE_MS, () => simulation.mend(other, node));
  }
};

/**
 * Gives or cancels an override every `intervalMs`: flashing amber, dark lamps or a stage, at one
 * intersection or at all, with or without a duration. Some commands time out, but only until
 * `faultsUntilMs`.
 */
export const proposeOverrides = (
  simulation: Simulation,
  intervalMs: number,
  faultsUntilMs = 0,
): void => {
  const rng = simulation.random('orders');
  let count = 0;
  const propose = () => {
    simulation.at(simulation.now() + intervalMs, propose);
    const running = simulation.running();
    if (running.length === 0) return;
    const client = simulation.node(rng.pick(running));
    count += 1;
    const drawn = drawCommand(simulation, rng, client.readWallMs());
    const requestId = `order.${count}`;
    const command = { ...drawn, requestId, by: { user: requestId } };
    if (simulation.now() + SILENCE_MS < faultsUntilMs && rng.chance(TIMEOUT_RATIO)) {
      silence(simulation, client.id);
    }
    const { orders, maintenance } = simulation.invariants;
    const listeners = [orders.submitted(client.id, command), maintenance.submitted(command)];
    client.submit(command, (outcome) => {
      for (const listener of listeners) listener(outcome);
    });
  };
  simulation.at(simulation.now() + intervalMs, propose);
};

/** Every `intervalMs`, corrects the wrong clock and sets the clock of another random host wrong. */
export const misadjustClocks = (simulation: Simulation, intervalMs: number): void => {
  const rng = simulation.random('clocks of hosts');
  let wrong: string | undefined;
  const adjust = () => {
    simulation.at(simulation.now() + intervalMs, adjust);
    if (wrong !== undefined) simulation.setWall(wrong, 0);
    wrong = rng.pick(simulation.ids);
    simulation.setWall(wrong, rng.pick(CLOCK_ERRORS_MS));
  };
  simulation.at(simulation.now() + intervalMs, adjust);
};
