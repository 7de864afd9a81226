/**
 * A simulation of five nodes for tests of Byzantine faults. An impersonator has compromised the
 * fifth node and has its key, its store and its id.
 */
import type { Replica } from '../../../machines/district/state-machine.ts';
import type { Only } from '../../../protocol/cluster/event.ts';
import type { MessageAuthenticator } from '../../../protocol/cluster/message-authentication.ts';
import type { Emitted } from '../../../protocol/district/events/event.ts';
import type { JournalLine } from '../../../protocol/district/journal/journal.ts';
import type { Violation } from '../../../simulation/checks/invariants.ts';
import { createSimulation, type Simulation } from '../../../simulation/district/simulation.ts';
import {
  CONVERGENCE_MS_MAX,
  findConvergenceProblem,
  progressOf,
} from '../../../simulation/scenarios/convergence.ts';
import { leaderOf, proposePlans } from '../../../simulation/scenarios/workload.ts';
import { Impersonator } from './impersonator.ts';

/** The compromised node. */
export const IMPERSONATED = 'n5';
export const HONEST = ['n1', 'n2', 'n3', 'n4'] as const;
/** Time by which the nodes have bootstrapped a cluster and adopted a plan. */
const STARTED_MS = 15_000;

type Fact = { readonly t: number; readonly node: string; readonly event: Emitted };

export interface ByzantineSimulation {
  readonly city: Simulation;
  readonly impersonator: Impersonator;
  /** All local events since the impersonator took over the node. */
  readonly facts: readonly Fact[];
  /** The logged reasons for rejected messages. */
  readonly rejections: readonly string[];
  /** Invariant violations so far. An attacker with the node key can cause some of them. */
  readonly violated: Violation[];
}

/**
 * Starts five nodes with periodic plan proposals, then kills the fifth node so that the
 * impersonator can send messages in its name.
 */
export const startByzantineSimulation = async (
  seed: number,
  seal?: MessageAuthenticator,
): Promise<ByzantineSimulation> => {
  const facts: Fact[] = [];
  const rejections: string[] = [];
  const journal = (line: JournalLine) => {
    if (line.kind === 'fact') facts.push(line);
    if (line.kind === 'refused') rejections.push(line.reason);
  };
  const city = createSimulation({ seed, district: 5, seal, journal });
  city.start();
  proposePlans(city, 2_000);
  const impersonator = await Impersonator.in(city, seal);
  await city.run(STARTED_MS);
  city.kill(IMPERSONATED);
  await city.run(STARTED_MS + 5_000);
  facts.length = 0;
  return { city, impersonator, facts, rejections, violated: [] };
};

/** Invariants that must hold regardless of what an impersonator sends. */
const ALWAYS_HOLD = ['lamps are safe', 'nodes do not fail', 'nodes come to rest'];

/** Advances virtual time, collecting invariant violations instead of stopping at them. */
export const runDespiteViolations = async (
  { city, violated }: ByzantineSimulation,
  ms: number,
): Promise<void> => {
  const untilMs = city.now() + ms;
  do {
    await city.run(untilMs);
    violated.push(...city.violations.splice(0));
  } while (violated.length > 0 && city.now() < untilMs - 1);
};

/** Calls `act` ten times per second for `forMs`. */
export const sendRepeatedly = async (
  run: ByzantineSimulation,
  forMs: number,
  act: (k: number) => void,
) => {
  for (let k = 0; k < forMs / 100; k += 1) {
    act(k);
    await runDespiteViolations(run, 100);
  }
};

/**
 * Stops the impersonator and restarts the real node. Returns the time that the cluster takes to
 * converge, or undefined if it does not converge.
 */
export const convergenceMsAfter = async (run: ByzantineSimulation): Promise<number | undefined> => {
  const { city, impersonator } = run;
  await impersonator.close();
  city.restart(IMPERSONATED);
  const [since, sinceMs] = [progressOf(city), city.now()];
  while (city.now() < sinceMs + CONVERGENCE_MS_MAX) {
    await runDespiteViolations(run, 1_000);
    if (findConvergenceProblem(city, since) === undefined) return city.now() - sinceMs;
  }
  return undefined;
};

/** Returns the violations of invariants that must hold even under attack. */
export const safetyViolations = ({ violated }: ByzantineSimulation) =>
  violated.filter(({ invariant }) => ALWAYS_HOLD.includes(invariant));

/** Returns all recorded local events of a type. */
export const factsOfType = <K extends Emitted['type']>(
  { facts }: ByzantineSimulation,
  type: K,
): Only<Emitted, K>[] =>
  facts.flatMap(({ event }) => (event.type === type ? [event as Only<Emitted, K>] : []));

export const replicaOf = (city: Simulation, id: string): Replica =>
  city.node(id).getSnapshot('replica')?.context as Replica;

/** Returns the current term of a node. */
export const termIn = (city: Simulation, id: string): number => {
  const election = city.node(id).getSnapshot('election')?.context as { term: number } | undefined;
  return election?.term ?? 0;
};
export const latestTerm = (city: Simulation): number =>
  Math.max(...city.running().map((id) => termIn(city, id)));

/** Returns the current leader. These tests always have a leader. */
export const leaderIn = (city: Simulation): string => leaderOf(city) ?? 'n1';

/** Returns a node's last heartbeat, so that a test can resend it with altered fields. */
export const beatOf = (impersonator: Impersonator, id: string) => {
  const { type, term, store, index, commit, leader } = impersonator.lastFrom(id).beat;
  return { type, term, store, index, commit, ...(leader !== undefined && { leader }) };
};
