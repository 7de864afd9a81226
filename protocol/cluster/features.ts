/**
 * The features that a node announces, and the features that each log command needs. A member that
 * cannot decode or apply an entry blocks its own log, so the leader and the client both refuse a
 * command that needs a feature which a member lacks. A node that announces nothing has none.
 *
 * Members register their features in the replicated state, which also covers members that are down.
 * Observers are not members, and an observer of an earlier release cannot decode a new kind of
 * command. Extend an existing kind with optional fields instead, and add a feature for them here.
 * For the two kinds that only a leader writes, such an observer gets a snapshot (`catch-up.ts`).
 */

import { usesFlashFeatures } from '../cabinet/driver-features.ts';
import { hasSameNodes } from '../change/wiring.ts';
import { stageSecondsMin } from '../district/check-intersection.ts';
import type { Intersection } from '../district/district.ts';
import type { Plan } from '../district/plan.ts';
import { nodesOf } from '../district/queries.ts';
import { formatList } from '../list-text.ts';
import { decodeCommand } from './decoded-command.ts';
import { planOf } from './free-plans.ts';
import type { Command, Entry, Member, State } from './log-commands.ts';
import { orderedLamps, targetsOf } from './operator-orders.ts';
import { isVacant, listRetiring } from './roster.ts';

/** Each feature, with the description that error messages use. */
const DESCRIPTIONS = {
  orders: 'operator orders',
  timetables: 'operator timetables',
  groupTiming: 'plans that are timed by signal group',
  intersectionChanges: 'changes of an intersection',
  flashDisplays: 'stated flash sequences and fault displays',
  turnHeads: 'five-section heads and permissive ambers',
  stageAfterFlash: 'stated stages after flash',
  adaptiveSettings: 'settings of adaptive control, such as assumed maximum greens',
  mainStreetPriority: 'intersections with main-street priority',
  skipWithoutCall: 'signal groups that are skipped without a call',
  roster: 'retirements and changes of nodes',
  registers: 'the origins of commands',
  freePlans: 'plans with free intersections',
  // No command needs this. The leader checks it before it computes a plan.
  stretchedTimetables: 'programs that are stretched to the splits of a plan',
  // No command needs this either. Each node checks it before it counts cycles from midnight.
  timeBase: 'cycles that count from midnight',
  // Nor this. A node asks only a member that has it for the remaining time of calls.
  callCountdowns: 'countdowns of preemption and priority calls',
  // The following depend on the cabinet, and are needed only where a command applies.
  lampOverrides: 'flash and dark orders',
  controlOverrides: 'stage, fixed, input and output orders',
  calls: 'preemption and priority calls',
} as const;
export type NodeFeature = keyof typeof DESCRIPTIONS;

/** The features of this release. */
export const NODE_FEATURES = Object.keys(DESCRIPTIONS) as readonly NodeFeature[];

/** Returns the features that every member needs in order to apply `command`. */
const findNeededFeatures = (written: Command, { members }: State): NodeFeature[] => {
  const command = decodeCommand(written);
  switch (command.kind) {
    case 'order.give':
      return ['orders'];
    // Ending a single order needs no feature, because every member has already applied the order.
    case 'order.end':
      return command.alsoAt || command.alsoEnds ? ['orders'] : [];
    case 'timetable.set':
      return ['timetables'];
    case 'plan.adopt':
      // Every release with free plans also times by signal group.
      if (planOf(command).intersections.some(({ free }) => free)) return ['freePlans'];
      return isTimedByGroup(command.plan, members) ? ['groupTiming'] : [];
    case 'description.change':
      return [
        changesNodes(command, members) ? 'roster' : 'intersectionChanges',
        ...findDescriptionFeatures(command),
      ];
    case 'roster.retire':
      return ['roster'];
    case 'registers.begin':
    case 'merge.record':
      return ['registers'];
    // These commands exist in every release, or occur only during an order or a changeover.
    case 'term.open':
    case 'voters.change':
    case 'member.admit':
    case 'member.dismiss':
    case 'timescale.open':
    case 'right.enter':
    case 'right.grant':
    case 'right.rest':
    case 'right.release':
    case 'preempt.call':
    case 'preempt.end':
    case 'alarm.acknowledge':
    case 'merge.step':
    case 'priority.request':
    case 'priority.checkOut':
    case 'flash.ready':
    case 'changeover.ready':
    case 'contract.prepare':
    case 'contract.ready':
    case 'contract.switch':
    case 'contract.withdraw':
      return [];
  }
};

/** Returns the features without which a member would reject the description of an intersection. */
const findDescriptionFeatures = ({ intersection }: Pick<Member, 'intersection'>): NodeFeature[] => {
  const features: NodeFeature[] = [];
  if (intersection && usesFlashFeatures(intersection)) features.push('flashDisplays');
  if (intersection?.groups.some((one) => one.head === 'fiveSection' || one.permissiveAmberS))
    features.push('turnHeads');
  if (intersection?.stageAfterFlash !== undefined) features.push('stageAfterFlash');
  if (intersection && usesAdaptiveSettings(intersection)) features.push('adaptiveSettings');
  if (intersection?.mainStreetPriority !== undefined) features.push('mainStreetPriority');
  if (intersection?.groups.some((one) => one.skipWithoutCall !== undefined))
    features.push('skipWithoutCall');
  return features;
};

const usesAdaptiveSettings = (intersection: Intersection): boolean =>
  [
    intersection.pedestrianPriority,
    intersection.keepsStageOrder,
    intersection.dilemmaExtensionS,
    intersection.limitsRequests,
    ...intersection.groups.map((one) => one.assumedMaxGreenS),
  ].some((value) => value !== undefined);

const changesNodes = ({ intersection: to }: Member, members: readonly Member[]): boolean =>
  members.some(({ intersection: from }) => to && from?.id === to.id && !hasSameNodes(from, to));

/** Returns the members that `command` removes. They need not be able to apply it. */
export const listRemovedMembers = (state: State, written: Command): Member[] => {
  const command = decodeCommand(written);
  if (command.kind === 'roster.retire') return listRetiring(state, command.retire);
  const to = command.kind === 'description.change' && command.intersection;
  return state.members.filter(
    ({ node, intersection }) => to && intersection?.id === to.id && !nodesOf(to).includes(node),
  );
};

/** True if a release that times whole stages would reject or misread the plan. */
const isTimedByGroup = (plan: Plan, members: readonly Member[]): boolean => {
  const byId = new Map(members.map(({ intersection }) => [intersection?.id, intersection]));
  return plan.intersections.some(({ id, cycleS = plan.cycleS, coordinated, splits }) => {
    const intersection = byId.get(id);
    const isShort = ({ stage, splitS }: (typeof splits)[number]) => {
      const found = intersection?.stages.find((one) => one.id === stage);
      return !!intersection && !!found && splitS < stageSecondsMin(intersection, found) - 1e-6;
    };
    return cycleS !== plan.cycleS || coordinated !== undefined || splits.some(isShort);
  });
};

const lacks = (member: Member, feature: NodeFeature) =>
  !isVacant(member) && !member.features?.includes(feature);

/** True if every member, running or not, has a feature. */
export const isCommonFeature = ({ members }: State, feature: NodeFeature): boolean =>
  !members.some((member) => lacks(member, feature));

/** Returns the ids of the members, running or not, that lack a feature. */
export const listLacking = ({ members }: State, feature: NodeFeature): string[] =>
  members.filter((member) => lacks(member, feature)).map(({ node }) => node);

const hasAllFeatures = (member: Member) => NODE_FEATURES.every((one) => !lacks(member, one));

/** Maximum number of nodes that one message names. */
const NAMES_MAX = 20;

const listNames = (names: readonly string[]): string => formatList(names, NAMES_MAX);

const listOutdated = (members: readonly Member[], needed: readonly NodeFeature[]): string[] =>
  needed.flatMap((feature) => {
    const nodes = members.filter((member) => lacks(member, feature)).map(({ node }) => node);
    if (nodes.length === 0) return [];
    return `${DESCRIPTIONS[feature]} need a newer release on ${listNames(nodes)}: upgrade first`;
  });

const describeTooOld = (feature: NodeFeature): string =>
  `this district uses ${DESCRIPTIONS[feature]}, which need a newer release: upgrade`;

/** Returns the reasons why members could not apply `command`, each with the members' names. */
export const findUnsupported = (state: State, command: Command): string[] => {
  if (state.members.every(hasAllFeatures)) return [];
  const removed = listRemovedMembers(state, command);
  const remaining = state.members.filter((member) => !removed.includes(member));
  const outdated = listOutdated(remaining, findNeededFeatures(command, state));
  return outdated.length > 0 ? outdated : findUnableCabinets(state, command);
};

/**
 * Returns the reasons why members could not decode the description of a joining node, or that node
 * the description of a member. A node that announces nothing may be another implementation, which
 * need not decode descriptions, so it may join and does not block a feature that is already in use.
 */
export const findUnreadableDescriptions = ({ members }: State, joining: Member): string[] => {
  if (hasAllFeatures(joining) && members.every(hasAllFeatures)) return [];
  const inUse = members.flatMap(findDescriptionFeatures);
  const missing = joining.features && inUse.find((feature) => lacks(joining, feature));
  if (missing) return [describeTooOld(missing)];
  const added = findDescriptionFeatures(joining).filter((feature) => !inUse.includes(feature));
  return listOutdated(
    members.filter(({ node }) => node !== joining.node),
    added,
  );
};

/** Returns the feature that a command needs at its own intersections. */
const findCabinetNeed = (command: Command) => {
  if (command.kind === 'preempt.call' || command.kind === 'priority.call') {
    return { feature: 'calls', targets: [command.intersection] } as const;
  }
  if (
    command.kind !== 'order.give' ||
    command.order === 'sensor' ||
    command.order === 'sensitivity'
  ) {
    return undefined;
  }
  const feature = orderedLamps([command]) ? 'lampOverrides' : 'controlOverrides';
  return { feature, targets: targetsOf(command) } as const;
};

const findUnableCabinets = ({ members }: State, command: Command): string[] => {
  const need = findCabinetNeed(command);
  if (!need) return [];
  const targets = new Set(need.targets);
  // The oldest release announces nothing, but serves calls.
  const unable = members.flatMap((member) => {
    const id = member.intersection?.id ?? '';
    const isUnable = targets.has(id) && member.features && lacks(member, need.feature);
    return isUnable ? [`${id} (${member.node})`] : [];
  });
  if (unable.length === 0) return [];
  return [
    `${DESCRIPTIONS[need.feature]} cannot be carried out at ${listNames(unable)}: ` +
      'the lamp driver is too old, or the signals belong to an external controller',
  ];
};

/**
 * Returns the reason why a node is too old to follow a log that contains `entries`. Only commands
 * with a request id count, because their features were checked. Earlier releases wrote the others,
 * and a node that announces nothing may belong to one of those releases.
 */
export const findUnreadableEntries = (
  state: State,
  member: Member,
  entries: readonly Entry[],
): string[] => {
  if (hasAllFeatures(member)) return [];
  const missing = entries
    .filter(({ command }) => 'requestId' in command)
    .flatMap(({ command }) => findNeededFeatures(command, state))
    .concat(state.retired ? ['roster'] : [])
    .find((feature) => lacks(member, feature));
  if (missing === undefined) return [];
  return [describeTooOld(missing)];
};
