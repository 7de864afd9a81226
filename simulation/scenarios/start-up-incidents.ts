/**
 * The incidents in which a cabinet starts, or returns to its district, after it has lost something:
 * its store, its key, its link or some log entries.
 */
import type { StoreLoss } from '../district/simulated-disk.ts';
import type { Field } from './incident-field.ts';
import { withOperator } from './incident-operator.ts';
import {
  CONTACT_MS,
  improvise,
  orderStop,
  pickVictims,
  recoverOneOf,
  type Scene,
  START_UP_MS,
} from './incident-scene.ts';
import { GREEN_INTERVAL_MS, LAMPS_TIMEOUT_MS, settle } from './incident-settlement.ts';

/** Longer than the last lamp sequence of a node, which the simulated lamp driver completes. */
const OUTAGE_MS = 12_000;
/**
 * The longest that an intact board may wait for the log after it has listened for its peers. It is
 * not derived from the machines' timeouts, so that a longer timeout violates an invariant.
 */
const INTACT_WAIT_MS = 10_500;
/** More entries than one message replicates. */
const MISSED_ORDERS_MAX = 80;

/** Cuts the power of intact boards, and checks that their signals resume in time. */
export const expectStart = async (field: Field, nodes: readonly string[]): Promise<void> => {
  const { rule, simulation } = field;
  field.switchOff(nodes);
  await field.wait(OUTAGE_MS);
  const waiting = new Set(nodes);
  for (const id of nodes) {
    simulation.node(id).onEvent = ({ type }) => type === 'orders.checked' && waiting.delete(id);
  }
  field.switchOn(nodes);
  const bootMs = simulation.now();
  const limitMs = simulation.district.timing.discoveryMs + INTACT_WAIT_MS;
  await field.waitUntil(() => waiting.size === 0, limitMs);
  for (const id of nodes) simulation.node(id).onEvent = undefined;
  for (const id of waiting) {
    field.fail('intact cabinets start', id, `${id} still waits ${limitMs / 1000} s after its boot`);
  }
  for (const id of nodes) {
    const find = () => rule.findDelayedStart(id, bootMs);
    await field.waitUntil(() => !find(), LAMPS_TIMEOUT_MS);
    field.failIfFound(find());
  }
};

/**
 * After a power cut, some hosts have no link and therefore no address. As in
 * `runtime/district/late-address.ts`, a node whose store holds the log runs as if cut off, and a node on an
 * empty board starts only when the address appears.
 */
export const bootWithoutLink = async (scene: Scene) => {
  const { field, rng, focus } = scene;
  await settle(field);
  const victims = pickVictims(scene);
  const others = field.listOthers(victims);
  const hasMajority = field.hasMajority(others);
  const replaced = hasMajority && rng.chance(0.3) ? [focus] : [];
  for (const node of victims) field.disconnect([node]);
  field.switchOff(replaced);
  await expectStart(field, field.listOthers(replaced));
  if (hasMajority) await improvise(scene, others);
  field.reconnect();
  for (const node of replaced) {
    field.rule.lost.set(node, field.rule.ledger.heldBy(others));
    field.install(node, { start: 'plain' });
  }
};

/** Boots boards whose stores are unusable, and lets them wait, perhaps through another restart. */
const bootWithLoss = async ({ field, rng }: Scene, nodes: readonly string[], loss: StoreLoss) => {
  const { rule } = field;
  await field.wait(OUTAGE_MS);
  for (const node of nodes) {
    rule.lost.set(node, rule.ledger.heldBy([node]));
    field.install(node, { start: 'plain', loss });
  }
  await field.wait(rng.between(0, START_UP_MS));
  if (rng.chance(0.5)) {
    field.switchOff(nodes);
    // The substitute for an unreadable store is in memory.
    if (loss === 'damagedStore') field.switchOn(nodes);
    else for (const node of nodes) field.install(node, { start: 'plain', loss });
  }
  await field.wait(START_UP_MS);
  for (const node of nodes)
    field.failIfFound(rule.findMissingAlarm([node], `${node} has a ${loss}`));
};

/** After a power cut, some stores are damaged or unreadable. Their boards boot before the others. */
export const damageStores = async (scene: Scene) => {
  const { field, rng, focus } = scene;
  await orderStop(scene, focus);
  const victims = pickVictims(scene);
  const survivors = field.listOthers(victims);
  const hasMajority = field.hasMajority(survivors);
  const loss = rng.pick(['damagedStore', 'damagedStore', 'unreadableStore'] as const);
  field.switchOff(field.nodes);
  const cards = victims.map((node) => field.copyCard(node));
  if (rng.chance(0.5)) field.disconnect(victims);
  await bootWithLoss(scene, victims, loss);
  await expectStart(field, survivors);
  if (loss === 'unreadableStore' && (!hasMajority || rng.chance(0.5))) {
    for (const card of cards) field.insertCard(card);
  } else if (!hasMajority) {
    field.reconnect();
    await field.wait(rng.pick([0, CONTACT_MS]));
    recoverOneOf(scene, survivors);
  }
};

/** Every store is damaged, so no peer can help. A technician visits one cabinet after the other. */
export const damageAllStores = async (scene: Scene) => {
  const { field, rng, focus } = scene;
  await orderStop(scene, focus);
  field.switchOff(field.nodes);
  field.images = [];
  await bootWithLoss(scene, field.nodes, 'damagedStore');
  for (const node of rng.shuffle(field.nodes)) {
    field.rule.lost.delete(node);
    field.simulation.node(node).acceptLostOrders();
    await field.wait(rng.between(1_000, START_UP_MS));
  }
};

/** A board has lost its store and its key, and hears a district that it cannot join. */
export const lockOut = async (scene: Scene) => {
  const { field, rng, focus } = scene;
  const others = field.listOthers([focus]);
  if (!field.keys || !field.hasMajority(others)) return damageStores(scene);
  await orderStop(scene, focus);
  field.rule.lost.set(focus, field.rule.ledger.heldBy([focus]));
  field.install(focus, { start: 'plain', key: 'foreign' });
  await field.wait(START_UP_MS);
  await expectStart(field, [rng.pick(others)]);
  field.switchOff([focus]);
  if (rng.chance(0.5)) {
    field.disconnect([focus]);
    field.switchOn([focus]);
    await field.wait(START_UP_MS);
    field.switchOff([focus]);
  }
  field.installKey(focus);
};

/** One order, or a long series, is given and ended while its node is cut off or down. */
export const missOrder = async (scene: Scene) => {
  const { field, rng, focus } = scene;
  const others = field.listOthers([focus]);
  if (!field.hasMajority(others)) return bootWithoutLink(scene);
  await withOperator(field, field.nodes, async (operator) => {
    // This pair replaces whatever order is in force.
    await operator.order([focus], 'flash');
    await operator.order([focus], 'normal');
  });
  await settle(field);
  if (rng.chance(0.7)) field.disconnect([focus]);
  else field.switchOff([focus]);
  const node = field.simulation.node(focus);
  node.onEvent = (event) => {
    if (event.type !== 'lamps.show' || !event.flash) return;
    const message = `${focus} has sent ${event.flash.lamps} to its lamp driver for an order that had ended`;
    field.simulation.invariants.violate('ended orders are skipped', focus, message);
  };
  await withOperator(field, others, async (operator) => {
    for (let count = rng.pick([1, 1 + rng.below(MISSED_ORDERS_MAX)]); count > 0; count -= 1) {
      await operator.order([focus], rng.pick(['dark', 'flash'] as const));
    }
    await field.wait(rng.pick([0, 3_000]));
    await operator.order([focus], 'normal');
  });
  await field.wait(rng.between(0, GREEN_INTERVAL_MS));
  await settle(field);
  node.onEvent = undefined;
};
