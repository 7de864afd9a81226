/**
 * The incidents of a district's life. Each begins with a converged district, and leaves it in a
 * state from which it must converge again once all nodes are switched on and connected.
 *
 * Commands are only given while it is certain which boards receive them, so the ledger is exact.
 */
import { missCall } from './call-incident.ts';
import { freeDisk } from './disk-incident.ts';
import { HolderKeys } from './incident-keys.ts';
import { expectRefusal, withOperator } from './incident-operator.ts';
import {
  CONTACT_MS,
  improvise,
  orderStop,
  pickVictims,
  recoverOneOf,
  type Scene,
  START_UP_MS,
} from './incident-scene.ts';
import { converge, GREEN_INTERVAL_MS, settle } from './incident-settlement.ts';
import {
  bootWithoutLink,
  damageAllStores,
  damageStores,
  expectStart,
  lockOut,
  missOrder,
} from './start-up-incidents.ts';
import { leaderOf } from './workload.ts';

/** Time for a cluster to notice a faulty voter, and to move its vote. */
const VOTE_TRANSFER_MS = 20_000;

/** Boards are replaced as the manual says, perhaps with a wrong file or behind a broken link. */
const replaceBoards = async (scene: Scene) => {
  const { field, rng } = scene;
  const victims = pickVictims(scene);
  const survivors = field.listOthers(victims);
  const hasMajority = field.hasMajority(survivors);
  const leader = leaderOf(field.simulation) ?? '';
  for (const node of victims) {
    if (field.keys instanceof HolderKeys && rng.chance(0.7)) field.keys.revokeBoard(node);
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

/** Retires hosts that are out of reach, after a recovery if necessary, and lets them return. */
const retireAndReturn = async (scene: Scene, leave: (lost: readonly string[]) => void) => {
  const { field, rng, focus } = scene;
  const lost = rng.chance(0.5) ? field.listOthers([focus]) : pickVictims(scene);
  const survivors = field.listOthers(lost);
  const hasMajority = field.hasMajority(survivors);
  leave(lost);
  if (!hasMajority) {
    field.switchOff(survivors);
    field.recover(rng.pick(survivors));
  }
  field.switchOn(survivors);
  await field.wait(hasMajority ? 5_000 : CONTACT_MS);
  await withOperator(field, survivors, (operator) => operator.retire(lost), 'administrator');
  await field.wait(2_000);
  field.reconnect();
  field.switchOn(lost);
  await field.wait(CONTACT_MS);
  for (const node of lost) field.rule.retired.add(node);
  await field.wait(GREEN_INTERVAL_MS);
  field.disconnect(lost);
  await expectRefusal(field, 'retired nodes accept no commands', {
    beside: lost[0] ?? '',
    seal: field.keys?.operator,
  });
  field.reconnect();
  for (const node of lost) field.install(node, { start: 'waiting' });
};

/** Lost hosts are retired, and are then switched on again. */
const reviveRetired = (scene: Scene) =>
  retireAndReturn(scene, (lost) => scene.field.switchOff(lost));

/** Running cabinets are retired while their link is down. */
const retireCutOff = (scene: Scene) =>
  retireAndReturn(scene, (lost) => scene.field.disconnect(lost));

/** The key of a running board is revoked. It keeps its signals until it gets a new key or board. */
const revokeBoard = async (scene: Scene) => {
  const { field, rng, focus } = scene;
  const others = field.listOthers([focus]);
  if (!(field.keys instanceof HolderKeys) || !field.hasMajority(others)) return bootApart(scene);
  await settle(field);
  await withOperator(field, field.nodes, (admin) => admin.revokeBoard(focus), 'administrator');
  await field.wait(CONTACT_MS);
  await expectStart(field, [focus]);
  await improvise(scene, others);
  field.switchOff([focus]);
  if (rng.chance(0.5)) field.installKey(focus);
  else field.install(focus, { start: 'waiting' });
};

/** The operator's key is stolen and revoked, perhaps with its commands. A board is then replaced. */
const revokeOperator = async (scene: Scene) => {
  const { field, rng, focus } = scene;
  const { rule, nodes } = field;
  const hasMajority = field.hasMajority(field.listOthers([focus]));
  if (!(field.keys instanceof HolderKeys) || !hasMajority) return recover(scene);
  await orderStop(scene, focus);
  const voidsAll = rng.chance(0.6);
  const stolen = await withOperator(
    field,
    nodes,
    (admin) => admin.revokeOperator({ voidsAll }),
    'administrator',
  );
  await expectRefusal(field, 'revoked keys are refused', { beside: focus, seal: stolen });
  rule.lost.set(focus, rule.ledger.heldBy(nodes));
  field.install(focus, { start: rng.pick(['plain', 'waiting'] as const) });
  await field.wait(START_UP_MS);
  if (!voidsAll) return;
  await converge(field);
  // The manual asks for every void command to be given again or replaced.
  await withOperator(field, nodes, async (operator) => {
    await operator.order(nodes, 'flash');
    for (const node of nodes) await operator.change(node);
    await operator.order(nodes, 'normal');
  });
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
  const { rule } = field;
  const others = field.listOthers([focus]);
  if (!field.hasMajority(others)) return replaceBoards(scene);
  field.disconnect([focus]);
  field.install(focus, { start: 'alone', key: 'none' });
  const [targets, order] = [rng.pick([field.nodes, [focus]]), rng.pick(['dark', 'flash'] as const)];
  await withOperator(field, [focus], (operator) => operator.order(targets, order));
  await field.wait(10_000);
  field.switchOff([focus]);
  field.installKey(focus);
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
  const watch = field.startObserver(focus, field.keys?.reader);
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
  freeDisk,
  installFromBench,
  outliveNodes,
  submitInvalid,
  retireCutOff,
  revokeBoard,
  revokeOperator,
  damageStores,
  damageAllStores,
  bootWithoutLink,
  lockOut,
  missOrder,
  missCall,
} satisfies Record<string, (scene: Scene) => Promise<void>>;

export type IncidentKind = keyof typeof incidents;
