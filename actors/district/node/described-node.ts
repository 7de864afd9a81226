/**
 * Connects the `description` and `startup` machines to the district file and the node's peers.
 * All decisions are made in those machines.
 */

import type { ActorRefFrom } from 'xstate';
import { lastIndexOf, lastTermOf } from '../../../machines/cluster/consensus/log.ts';
import { tentativeState } from '../../../machines/cluster/consensus/replica-state.ts';
import { hasLog } from '../../../machines/cluster/member/stored-state.ts';
import { toPlanFile } from '../../../machines/district/commands/plan-sources.ts';
import type { descriptionMachine } from '../../../machines/district/description/description.ts';
import {
  type AgreedDescription,
  bindingOf,
  recoverDescription,
  selectDescription,
} from '../../../machines/district/description/description-choice.ts';
import { statusOf, storeStatusOf } from '../../../machines/district/description/startup.ts';
import {
  buildRollCallAnswer,
  buildStartupAnswer,
} from '../../../machines/district/description/startup-answer.ts';
import { pendingCarried } from '../../../machines/district/merge/carried.ts';
import { saveCountdowns } from '../../../machines/district/orders/countdowns.ts';
import { districtStateMachine } from '../../../machines/district/state-machine.ts';
import { assert } from '../../../protocol/assert.ts';
import { digestOf } from '../../../protocol/digest.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import type { BusEvent, Emitted } from '../../../protocol/district/events/event.ts';
import { digestPlans } from '../../../protocol/district/log/agreed-plans.ts';
import { decodeCommand } from '../../../protocol/district/log/decoded-command.ts';
import { intersectionOf, isShared } from '../../../protocol/district/queries.ts';
import type { District } from '../../../protocol/district/resolved-district.ts';
import { startVerifier, type Verifier } from '../command-verification/command-verifier.ts';
import { DriverSupport } from '../io/driver-support.ts';
import type { NodeDescription } from './node-types.ts';
import type { NodeWiring, ResolvedNodeOptions } from './node-wiring.ts';
import { readKeys } from './verifier-wiring.ts';

/** Returns the agreed description as the previous incarnation or the store has it. */
const findAgreed = (
  { id, store, agreed }: ResolvedNodeOptions,
  file: Intersection,
): AgreedDescription => {
  const known = agreed?.intersection.id === file.id ? agreed : undefined;
  const carried = pendingCarried(store.recovered);
  if (!carried)
    return known ?? recoverDescription(store.recovered.log, file, { node: id, store: store.id });
  const intersection = carried.intersection?.id === file.id ? carried.intersection : file;
  // After a merge, states are outdated until they contain what the node has handed over.
  return {
    ...(known ?? { intersection, doubt: 'unverified' }),
    index: carried.index,
    term: carried.term,
  };
};

/** Without keys, a verifier only keeps up to date what an earlier run with keys has stored. */
const verifyStore = (
  options: ResolvedNodeOptions,
  file: Intersection,
): { verifier?: Verifier; agreed: AgreedDescription } => {
  const { id, store, seal } = options;
  const agreed = findAgreed(options, file);
  const stored = store.recovered;
  if (isShared(file) || !(seal?.records ?? stored.followed)) return { agreed };
  const cabinet = { node: id, store: store.id, intersection: file.id };
  return startVerifier({ cabinet, stored, agreed, file }, readKeys(seal));
};

/** Replaces the file's description of the node's intersection with the one that it may run. */
export const withRunningDescription = (options: ResolvedNodeOptions): ResolvedNodeOptions => {
  const { district, id } = options;
  const file = intersectionOf(district, id);
  if (!file || options.isObserver) return options;
  const { verifier, agreed } = verifyStore(options, file);
  const { running } = selectDescription(file, bindingOf(agreed));
  const intersections = district.intersections.map((one) => (one === file ? running : one));
  const driver = new DriverSupport();
  return {
    ...options,
    district: running === file ? district : { ...district, intersections },
    agreed,
    lamps: driver.observe(options.lamps),
    cabinet: { file, driver, ...(verifier && { verifier }) },
  };
};

/**
 * Gives the node the plans of its current file when any intersection is changed or added. The district
 * would otherwise keep plans that were made for it as it was, until all nodes have restarted.
 */
const reloadPlansOnChange = (
  { watch, send }: Pick<NodeWiring, 'watch' | 'send'>,
  readFile: () => District,
): void => {
  let active = toPlanFile(readFile());
  watch((event) => {
    if (event.type !== 'replica.committed') return;
    const command = decodeCommand(event.command);
    const joined = command.kind === 'member.admit' ? command.intersection?.id : undefined;
    const isAdded = joined !== undefined && !active.intersections?.includes(joined);
    if (!isAdded && command.kind !== 'description.change') return;
    const current = toPlanFile(readFile());
    if (digestPlans(current) === digestPlans(active)) return;
    active = current;
    const replanned: Emitted = { type: 'enrolment.replanned', ...current };
    send(replanned, 'enrolment');
  });
};

const answerStartingPeers = (wiring: NodeWiring, { seal, store }: ResolvedNodeOptions): void =>
  wiring.watch((emitted) => {
    // The bus also carries messages from other nodes.
    const event = emitted as BusEvent;
    if (event.type !== 'startup.ask') return;
    const snapshot = wiring.stateOf('replica');
    const startup = wiring.stateOf('startup');
    if (!snapshot || !startup) return;
    const status = storeStatusOf(startup);
    if (snapshot.value === 'alone') {
      // The replica resumes a stored cluster only after the duplicate id check.
      const isNew = !store.recovered.group && !hasLog(store.recovered);
      if (isNew && event.nonce !== undefined)
        wiring.sendMessage(buildRollCallAnswer(event, status));
      return;
    }
    const replica = snapshot.context;
    const state = tentativeState(districtStateMachine, replica);
    // A node that has joined but has no log yet would report every intersection as unknown.
    if (state.voters.length === 0) return;
    const log = { state, index: lastIndexOf(replica.log), term: lastTermOf(replica.log) };
    const running = wiring.stateOf('orders')?.context.running ?? {};
    const hasCommands = seal?.records?.isSharedKeyDisabled === true;
    const countdowns = saveCountdowns(running, event.at);
    wiring.sendMessage(buildStartupAnswer(event, log, countdowns, { status, hasCommands }));
  });

/** Returns the node's `description` property, or undefined for an observer. */
export const connectDescription = (
  wiring: NodeWiring,
  options: ResolvedNodeOptions,
): NodeDescription | undefined => {
  if (!options.cabinet) return undefined;
  const { file, driver } = options.cabinet;
  let currentFile = options.district;
  reloadPlansOnChange(wiring, () => currentFile);
  answerStartingPeers(wiring, options);
  // The reference is kept, because the next incarnation reads `agreed` after this one has stopped.
  const actor: ActorRefFrom<typeof descriptionMachine> =
    wiring.supervisor.system.get('description');
  const startup = wiring.supervisor.system.get('startup');
  const read = () => {
    const { descriptions, hasDriver } = actor.getSnapshot().context;
    assert(descriptions !== null, 'a node with a cabinet has descriptions');
    return { ...descriptions, hasDriver };
  };
  return {
    choice: read().choice,
    get agreed() {
      return read().agreed;
    },
    get status() {
      const { choice, initial, file: current, hasDriver } = read();
      const connected = driver.canReload ? 'ready' : 'static';
      return {
        running: digestOf(choice.running),
        agreed: digestOf(initial.intersection),
        file: digestOf(current),
        // An external controller has no lamp driver that would have to load a description.
        driver: options.signalControl ? 'ready' : hasDriver ? connected : 'absent',
      };
    },
    get startupStatus() {
      return statusOf(startup.getSnapshot());
    },
    acceptLostOrders: () => {
      const cleared: Emitted = { type: 'node.lossAccepted' };
      wiring.send(cleared);
    },
    updateFile: (district) => {
      const intersection = intersectionOf(district, options.id);
      if (intersection?.id !== file.id) return;
      currentFile = district;
      const changed: Emitted = { type: 'node.fileChanged', intersection };
      wiring.send(changed);
    },
  };
};
