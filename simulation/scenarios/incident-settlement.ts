/** Ends an incident: waits until the district has converged, and compares it with the ledger. */
import { formatVoters } from '../../protocol/quorum-status.ts';
import { listCurrent } from '../checks/command-ledger.ts';
import { findConvergenceProblem } from './convergence.ts';
import type { Field } from './incident-field.ts';
import { withOperator } from './incident-operator.ts';

/** Time for several clusters to merge one after the other. */
const CONVERGENCE_TIMEOUT_MS = 60_000;
/** Convergence must last this long, because nodes restart to run another description. */
const STABLE_MS = 2_000;
/** Time for a changeover, the start-up sequence and one green. */
export const LAMPS_TIMEOUT_MS = 60_000;
/** Longer than any call that an incident places. */
const CALL_MS_MAX = 120_000;
/** Time for a green that was queued before the convergence to start. */
const QUEUE_MS = 5_000;
/** Time in which signals that cycle start a green. */
export const GREEN_INTERVAL_MS = 20_000;
const POLL_INTERVAL_MS = 500;
const VOTERS_MAX = 7;

/** The next incident relies on the tolerance of a full set of live voters. */
const findVoterProblem = (field: Field): string | undefined => {
  const voters = field.listVoters();
  const possible = Math.min(VOTERS_MAX, field.nodes.length);
  const isFull = voters.length % 2 === 1 && voters.length >= possible - 1;
  return isFull && voters.every(({ isLive }) => isLive)
    ? undefined
    : `the voters are ${formatVoters(voters)}`;
};

const findProblem = (field: Field): string | undefined => {
  const { simulation, nodes } = field;
  const members = simulation.node(nodes[0] ?? '').observed.replica()?.state.members ?? [];
  const missing = nodes.find((id) => {
    const { storeId } = simulation.node(id).disk;
    return !members.some(({ node, store }) => node === id && store === storeId);
  });
  return (
    findConvergenceProblem(simulation) ??
    (missing ? `${missing} is not on the roster` : findVoterProblem(field))
  );
};

/** Reconnects and starts all nodes. Returns the time that they needed to converge. */
export const converge = async (field: Field): Promise<number> => {
  const { simulation } = field;
  field.reconnect();
  field.switchOn(field.nodes);
  const startMs = simulation.now();
  let problem = '';
  let problemMs = startMs;
  const isStable = () => {
    const found = findProblem(field);
    if (found !== undefined) [problem, problemMs] = [found, simulation.now()];
    return simulation.now() - problemMs >= STABLE_MS;
  };
  if (!(await field.waitUntil(isStable, CONVERGENCE_TIMEOUT_MS, POLL_INTERVAL_MS))) {
    field.fail(
      'it settles',
      'city',
      `not converged in ${CONVERGENCE_TIMEOUT_MS / 1000} s: ${problem}`,
    );
  }
  field.rule.ledger.share(field.nodes);
  return problemMs - startMs;
};

const verify = async (field: Field): Promise<void> => {
  const { rule, nodes, simulation } = field;
  const isDisputed = rule.disputed.size > 0;
  const sinceMs = simulation.now() + (isDisputed ? QUEUE_MS : 0);
  if (isDisputed) await field.wait(QUEUE_MS + GREEN_INTERVAL_MS);
  const find = () => rule.findDifference(nodes, sinceMs);
  // Signals that serve a preemption start no further green, so the timeout counts from its end.
  let fromMs = simulation.now();
  const isDecided = () => {
    if (nodes.some((node) => simulation.invariants.calls.isServing(node)))
      fromMs = simulation.now();
    return !find() || simulation.now() >= fromMs + LAMPS_TIMEOUT_MS;
  };
  await field.waitUntil(isDecided, CALL_MS_MAX + LAMPS_TIMEOUT_MS, POLL_INTERVAL_MS);
  field.failIfFound(find());
  rule.waiting.clear();
  rule.lost.clear();
};

/** Returns the nodes whose description an operator must decide. */
const listUndecided = (field: Field): string[] => {
  const holdings = field.rule.ledger.heldBy(field.nodes);
  return field.nodes.filter((node) => {
    const subject = { kind: 'description', intersection: field.intersectionOf(node).id } as const;
    return field.rule.disputed.has(node) || listCurrent(holdings, subject).length > 1;
  });
};

/**
 * Converges, verifies, and corrects the descriptions as the manual asks. Conflicts between orders
 * or plans stay for the next incident. Returns the time that the nodes needed to converge.
 */
export const settle = async (field: Field): Promise<number> => {
  const convergedMs = await converge(field);
  await verify(field);
  const undecided = listUndecided(field);
  if (undecided.length > 0) {
    await withOperator(field, field.nodes, async (operator) => {
      for (const node of undecided) await operator.change(node);
    });
    await converge(field);
    await verify(field);
  }
  correctFiles(field);
  return convergedMs;
};

/** Gives each node the file that it runs, so that no alarm about a file hides a missing alarm. */
const correctFiles = (field: Field): void => {
  for (const id of field.nodes) {
    const node = field.simulation.node(id);
    field.copyFile(id, node.description ?? field.intersectionOf(id));
    node.reloadFile();
  }
};
