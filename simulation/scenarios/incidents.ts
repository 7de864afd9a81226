/**
 * The incidents of a district's life. Each begins with a converged district, and leaves it in a
 * state from which it must converge again once all nodes are switched on and connected.
 *
 * Commands are only given while it is certain which boards receive them, so the ledger is exact.
 */
import type { Random } from '../district/random.ts';
import type { Field } from './incident-field.ts';
import { withOperator } from './incident-operator.ts';
import { converge, GREEN_INTERVAL_MS } from './incident-settlement.ts';
import { leaderOf } from './workload.ts';

export interface Scene {
  readonly field: Field;
  readonly rng: Random;
  /** The node that the incident hits, and that most commands concern. */
  readonly focus: string;
}

/** Time after which a starting board has given up waiting for a log, and has started a green. */
const START_UP_MS = 25_000;
/** Time for two clusters to find each other, and to merge or to refuse. */
const CONTACT_MS = 20_000;
/** Time for a cluster to notice a faulty voter, and to move its vote. */
const VOTE_TRANSFER_MS = 20_000;

/** Gives up to `countMax` random commands to the cluster of these nodes. */
export const improvise = async (scene: Scene, nodes: readonly string[], countMax = 2) => {
  const { field, rng, focus } = scene;
  const count = rng.below(countMax + 1);
  if (count === 0) return;
  await withOperator(field, nodes, async (operator) => {
    for (let k = 0; k < count; k += 1) await operator.improvise(rng, focus);
  });
  await field.wait(rng.between(0, 8_000));
};

/** Returns the focus and some other nodes, but not all. */
const pickVictims = ({ field, rng, focus }: Scene): string[] => {
  const others = rng.shuffle(field.listOthers([focus]));
  return [focus, ...others.slice(1, rng.chance(0.5) ? 1 : 1 + rng.below(others.length))];
};

/** Follows the manual after the loss of a majority: stops all nodes, and recovers one of these. */
const recoverOneOf = ({ field, rng }: Scene, nodes: readonly string[]): void => {
  field.switchOff(field.nodes);
  field.recover(rng.pick(nodes));
};

/** Boards are replaced as the manual says, perhaps with a wrong file or behind a broken link. */
const replaceBoards = async (scene: Scene) => {
  const { field, rng } = scene;
  const victims = pickVictims(scene);
  const survivors = field.listOthers(victims);
  const hasMajority = field.hasMajority(survivors);
  const leader = leaderOf(field.simulation) ?? '';
  for (const node of victims) {
    field.install(node, { start: 'waiting', isWrong: rng.chance(0.4) });
    if (node === leader || rng.chance(0.6)) continue;
    field.simulation.cut(leader, node);
    field.simulation.cut(node, leader);
  }
  await field.wait(START_UP_MS);
  if (!hasMajority) recoverOneOf(scene, survivors);
};

/** A board boots without a network and gets commands, perhaps beside a board that waits. */
const bootApart = async (scene: Scene) => {
  const { field, rng, focus } = scene;
  const unbuilt = field.simulation.ids.find((id) => !field.nodes.includes(id));
  const stranger = unbuilt ?? focus;
  const candidates = field.listOthers([stranger]);
  const waiting = candidates.length > 1 && rng.chance(0.5) ? [rng.pick(candidates)] : [];
  const survivors = field.listOthers([stranger, ...waiting]);
  const hasMajority = field.hasMajority(survivors);
  field.disconnect([stranger, ...waiting]);
  field.switchOff(waiting);
  field.install(stranger, { start: 'alone', isWrong: !unbuilt && rng.chance(0.4) });
  await field.wait(8_000);
  for (const node of waiting) field.install(node, { start: 'waiting', isWrong: rng.chance(0.7) });
  await field.wait(waiting.length > 0 ? START_UP_MS : 0);
  await improvise({ ...scene, focus: stranger }, [stranger]);
  if (hasMajority) await improvise(scene, survivors);
  else if (rng.chance(0.5)) recoverOneOf(scene, survivors);
  else {
    field.reconnect();
    await field.wait(CONTACT_MS);
    recoverOneOf(scene, survivors);
  }
};

/** One node misses some commands. Then it is recovered, or another, or both by separate crews. */
const recover = async (scene: Scene) => {
  const { field, rng, focus } = scene;
  const late = rng.pick(field.listOthers([focus]));
  const others = field.listOthers([late]);
  const hasMajority = field.hasMajority(others);
  field.switchOff([late]);
  if (hasMajority) await improvise(scene, others, 3);
  field.switchOff(others);
  const recovered = rng.pick([[focus], [late], [focus, late], [focus, late]]);
  for (const node of recovered) field.recover(node);
  for (const node of rng.chance(0.5) ? recovered : []) {
    field.disconnect([node]);
    field.switchOn([node]);
    await improvise(scene, [node]);
  }
  for (const node of field.listOthers([focus, late])) {
    if (rng.chance(0.7)) field.install(node, { start: 'waiting' });
  }
};

/** Lost hosts are retired, after a recovery if necessary, and are then switched on again. */
const reviveRetired = async (scene: Scene) => {
  const { field, rng, focus } = scene;
  const lost = rng.chance(0.5) ? field.listOthers([focus]) : pickVictims(scene);
  const survivors = field.listOthers(lost);
  const hasMajority = field.hasMajority(survivors);
  field.switchOff(lost);
  if (!hasMajority) recoverOneOf(scene, survivors);
  field.switchOn(survivors);
  await field.wait(hasMajority ? 5_000 : CONTACT_MS);
  await withOperator(field, survivors, (operator) => operator.retire(lost));
  await field.wait(2_000);
  field.switchOn(lost);
  await field.wait(CONTACT_MS);
  for (const node of lost) field.rule.retired.add(node);
  await field.wait(GREEN_INTERVAL_MS);
  for (const node of lost) field.install(node, { start: 'waiting' });
};

/** A board starts from an old image of its card before its link is up. It is then replaced. */
const restoreImage = async (scene: Scene) => {
  const { field, rng } = scene;
  const image = rng.chance(0.5) ? field.images[0] : rng.pick(field.images);
  const others = field.listOthers([image?.node ?? '']);
  if (!image || !field.hasMajority(others)) return replaceBoards(scene);
  field.disconnect([image.node]);
  field.restore(image);
  field.simulation.node(image.node).waitsForDistrict = true;
  // A sole voter raises its term at every start, so it may overtake the term of the district.
  for (let starts = 1 + rng.below(4); starts > 0; starts -= 1) {
    field.switchOff([image.node]);
    field.switchOn([image.node]);
    await field.wait(rng.between(1_000, 4_000));
  }
  field.reconnect();
  await field.wait(CONTACT_MS);
  await withOperator(field, others, (operator) => operator.order([scene.focus], 'flash'));
  field.install(image.node, { start: 'waiting' });
};

/** The disk of a voter fills up. If another node can take its vote, a second voter then fails. */
const fillDisk = async (scene: Scene) => {
  const { field, rng, focus } = scene;
  const voters = field.listVoters().map(({ node }) => node);
  const [full = '', second = ''] = rng.shuffle(voters);
  const healthy = field.listOthers([full]);
  if (!field.hasMajority(healthy)) return replaceBoards(scene);
  field.simulation.node(full).setDiskFull(true);
  // A store notices the fault at its next write, which this command causes.
  field.simulation.node(full).propose({ kind: 'preempt.clear', id: 'unknown' });
  await field.wait(rng.pick([0, VOTE_TRANSFER_MS]));
  await withOperator(field, healthy, (operator) => operator.order([focus], 'flash'));
  if (field.nodes.length > voters.length) {
    await field.wait(VOTE_TRANSFER_MS);
    field.switchOff([second]);
    const remaining = field.listOthers([full, second]);
    await withOperator(field, remaining, (operator) => operator.order([focus], 'normal'));
  }
  field.switchOff([full]);
  field.simulation.node(full).setDiskFull(false);
};

/** A board is tried on a bench without keys, and is installed without emptying its store. */
const installFromBench = async (scene: Scene) => {
  const { field, rng, focus } = scene;
  const { rule, simulation } = field;
  const others = field.listOthers([focus]);
  if (!field.hasMajority(others)) return replaceBoards(scene);
  const board = simulation.node(focus);
  field.disconnect([focus]);
  board.seal = undefined;
  field.install(focus, { start: 'alone' });
  const [targets, order] = [rng.pick([field.nodes, [focus]]), rng.pick(['dark', 'flash'] as const)];
  await withOperator(field, [focus], (operator) => operator.order(targets, order));
  await field.wait(10_000);
  field.switchOff([focus]);
  board.seal = field.keys?.node;
  field.copyFile(focus, field.intersectionOf(focus));
  if (!field.keys) return;
  field.reconnect();
  field.switchOn([focus]);
  await field.wait(CONTACT_MS + GREEN_INTERVAL_MS);
  field.failIfFound(rule.findForeignOrder(others));
  field.failIfFound(rule.findMissingAlarm(field.nodes, `${focus} has brought an unsigned order`));
  field.install(focus, { start: 'waiting' });
  await converge(field);
  // The cabinet may keep its unsigned order until a signed one replaces it.
  await withOperator(field, field.nodes, (operator) => operator.order([focus], 'flash'));
};

/** All nodes stop while `greenwave watch` stays open. They return with their stores, or with none. */
const outliveNodes = async ({ field, rng, focus }: Scene) => {
  const watch = field.startObserver(focus, field.keys?.node);
  await field.wait(3_000);
  const isClean = rng.chance(0.5);
  for (const node of isClean ? field.nodes : []) field.simulation.stop(node);
  await field.wait(isClean ? 8_000 : 0);
  field.switchOff(field.nodes);
  await field.wait(rng.between(0, 10_000));
  if (rng.chance(0.6)) {
    for (const node of field.nodes) field.install(node, { start: 'plain' });
    field.images = [];
  }
  await converge(field);
  watch.kill();
};

/** A program on the leader submits a command that is out of range. Later commands must commit. */
const submitInvalid = async ({ field, focus }: Scene) => {
  const { id: intersection, groups } = field.intersectionOf(focus);
  const call = { id: field.createId('call'), intersection, group: groups[0]?.id ?? '', forS: 10 };
  const leader = field.simulation.node(leaderOf(field.simulation) ?? focus);
  leader.submit({ kind: 'preempt.call', ...call, afterS: -0.2 }, () => {});
  await withOperator(field, field.nodes, (operator) => operator.order([focus], 'flash'));
};

export const incidents = {
  replaceBoards,
  bootApart,
  recover,
  reviveRetired,
  restoreImage,
  fillDisk,
  installFromBench,
  outliveNodes,
  submitInvalid,
} satisfies Record<string, (scene: Scene) => Promise<void>>;

export type IncidentKind = keyof typeof incidents;
