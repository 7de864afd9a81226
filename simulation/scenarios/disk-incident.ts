/**
 * The incident in which a cabinet gets a flash or dark order while its disk is full. The disk is
 * usually freed while the node runs, and the power then fails.
 *
 * The ledger says that the board holds the order for as long as its process runs. After the power
 * cut, it does so only if the cabinet has reported the order as stored. The invariant *orders hold*
 * therefore judges both the repair and that report.
 */
import { orderedLamps } from '../../protocol/district/log/operator-orders.ts';
import type { Field } from './incident-field.ts';
import { withOperator } from './incident-operator.ts';
import { CONTACT_MS, recoverOneOf, type Scene, START_UP_MS } from './incident-scene.ts';
import { LAMPS_TIMEOUT_MS, settle } from './incident-settlement.ts';

const SURVEY_INTERVAL_MS = 250;
/** Time for the next check of the disk, a restart and the duplicate id check. */
const REPAIR_TIMEOUT_MS = 15_000;
const TIMED_ORDER_MS = 600_000;

/** Asks a cabinet for its status, until it reports an order as stored or the time is over. */
const awaitStored = async (field: Field, node: string, limitMs: number): Promise<boolean> => {
  const cabinet = field.simulation.node(node);
  const observer = field.startObserver(node, cabinet.seal && field.keys?.operator);
  let isStored = false;
  cabinet.onEvent = (event) => {
    if (event.type !== 'wire.send' || event.message.type !== 'node.alarms') return;
    const { orders = [], areOrdersStored } = event.message;
    isStored ||= areOrdersStored === true && orderedLamps(orders) !== undefined;
  };
  const ask = () => {
    observer.survey();
    return isStored;
  };
  await field.waitUntil(ask, limitMs, SURVEY_INTERVAL_MS);
  cabinet.onEvent = undefined;
  observer.kill();
  return isStored;
};

/** Gives a few commands while the disk is full. The last order stops the signals. */
const orderWithoutDisk = async ({ field, rng, focus }: Scene, others: readonly string[]) => {
  const cabinet = field.simulation.node(focus);
  const commitAt = (node: string) => field.simulation.node(node).observed.replica()?.commit ?? 0;
  const catchUp = async () => {
    const index = Math.max(...others.map(commitAt));
    await field.waitUntil(() => commitAt(focus) >= index, LAMPS_TIMEOUT_MS);
  };
  cabinet.setDiskFull(true);
  if (rng.chance(0.3)) {
    field.switchOff([focus]);
    field.switchOn([focus]);
  }
  await withOperator(field, others, async (operator) => {
    for (let count = rng.below(3); count > 0; count -= 1)
      await operator.order([focus], rng.pick(['dark', 'flash'] as const));
    if (operator.hasOrder(focus) && rng.chance(0.5)) await operator.order([focus], 'normal');
    const forMs = rng.chance(0.25) ? TIMED_ORDER_MS : undefined;
    await operator.order([focus], rng.pick(['dark', 'flash'] as const), forMs);
  });
  await catchUp();
  field.rule.ledger.share(field.nodes);
  const sinceMs = field.simulation.now();
  const find = () => field.rule.findDelayedStart(focus, sinceMs);
  await field.waitUntil(() => !find(), LAMPS_TIMEOUT_MS);
  field.failIfFound(find());
};

export const freeDisk = async (scene: Scene) => {
  const { field, rng, focus } = scene;
  const { ledger } = field.rule;
  await settle(field);
  const others = field.listOthers([focus]);
  if (!field.hasMajority(others)) return;
  const cabinet = field.simulation.node(focus);
  const onDisk = ledger.heldBy([focus]);
  await orderWithoutDisk(scene, others);
  if (rng.chance(0.6)) field.disconnect([focus]);
  const isFreed = rng.chance(0.85);
  const isPatient = isFreed && rng.chance(0.7);
  if (isFreed) cabinet.setDiskFull(false);
  const waitMs = isPatient ? REPAIR_TIMEOUT_MS : rng.between(0, 4_000);
  const isStored = await awaitStored(field, focus, waitMs);
  if (isPatient && !isStored)
    field.fail('it settles', focus, `${focus} still has not stored its order`);
  await field.wait(rng.pick([0, 0, START_UP_MS]));
  field.switchOff([focus]);
  if (!isStored) ledger.replace(focus, onDisk);
  cabinet.setDiskFull(false);
  field.reconnect();
  field.disconnect([focus]);
  field.switchOn([focus]);
  await field.wait(START_UP_MS);
  if (rng.chance(0.7)) return;
  // The order must also outlast a recovery, and the reset of the store in the merge that follows.
  recoverOneOf(scene, isStored && rng.chance(0.5) ? [focus] : others);
  field.switchOn(field.nodes);
  await field.wait(rng.pick([0, START_UP_MS]));
  field.reconnect();
  await field.wait(rng.between(0, CONTACT_MS / 4));
  field.disconnect([focus]);
  field.switchOff([focus]);
  field.switchOn([focus]);
  await field.wait(START_UP_MS);
};
