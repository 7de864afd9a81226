/**
 * The features that a node announces, and the features that log commands need.
 *
 * Every member has the *required* features (`required-features.ts`).
 *
 * A member may lack an *optional* feature. A member that cannot decode an entry blocks its own log,
 * so a new kind of command declares a new optional feature, and is refused while a member lacks it.
 * The same holds for a description with a new field (`description-features.ts`).
 * In turn, a node that lacks the feature cannot join once the log or the state uses it.
 * Members register their features in the replicated state, which also covers members that are down.
 * Observers are not members, so they must be upgraded before such a command is used.
 *
 * All of this is checked when a command is proposed, and never when it is applied.
 */

import { REQUIRED_FEATURES } from '../../cluster/required-features.ts';
import { isVacant } from '../../cluster/roster.ts';
import { formatList } from '../../list-text.ts';
import type { Intersection } from '../district.ts';
import { CABINET_FEATURES, type CabinetNeed } from './command-definition.ts';
import { listMemberFeatures, traitsOf } from './command-traits.ts';
import { decodeCommand } from './decoded-command.ts';
import { DESCRIPTION_FEATURES } from './description-features.ts';
import type { Command, CommandRecord, Entry, Member, State } from './log-commands.ts';
import { PLAN_SET_FEATURE } from './plan-settings.ts';

export type NodeFeature = (typeof REQUIRED_FEATURES)[number] | CabinetNeed['feature'] | 'planSet';

/** The features of this release. */
export const NODE_FEATURES: readonly string[] = [
  ...REQUIRED_FEATURES,
  ...Object.keys(CABINET_FEATURES),
  ...new Set(listMemberFeatures().map(({ name }) => name)),
  ...DESCRIPTION_FEATURES.map(({ name }) => name),
];

const PLAN_EXPIRY_FEATURE = { ...PLAN_SET_FEATURE, description: 'plans that expire' };

/** Maximum number of nodes or features that one message names. */
const NAMES_MAX = 20;

/** Returns the ids of the outdated members, running or not. */
const lacks = (member: Member, feature: string) =>
  !isVacant(member) && !member.features?.includes(feature);

/**
 * True if every member, running or not, has a feature. The reducer asks this about required
 * features, because a stored log can admit members that lack them.
 */
export const isCommonFeature = ({ members }: State, feature: NodeFeature): boolean =>
  !members.some((member) => lacks(member, feature));

const commandsOf = (records: readonly CommandRecord[] = []): Command[] =>
  records.map(({ command }) => command);

/** True if one of the commands has this decoded kind, or is a `merge.record` that carries one. */
const includesKind = (commands: readonly Command[], kind: string): boolean =>
  commands.some((command) =>
    command.kind === 'merge.record'
      ? includesKind([command.records, command.held].flatMap(commandsOf), kind)
      : decodeCommand(command).kind === kind,
  );

/** Lists the descriptions that the commands carry, also within a `merge.record`. */
const listDescriptions = (commands: readonly Command[]): Intersection[] =>
  commands.flatMap((command) => {
    if (command.kind === 'district.admit') return command.intersection ?? [];
    return command.kind === 'merge.record'
      ? listDescriptions([command.records, command.held].flatMap(commandsOf))
      : [];
  });

/** Returns the reasons why members could not decode `command`, with the members' names. */
export const findUnableMembers = ({ members }: State, command: Command): string[] => {
  const descriptions = listDescriptions([command]);
  const needed = [
    ...listMemberFeatures().filter(({ kind }) => includesKind([command], kind)),
    ...DESCRIPTION_FEATURES.filter(({ isUsedBy }) => descriptions.some(isUsedBy)),
    ...(command.kind === 'plan.adopt' && command.forS ? [PLAN_EXPIRY_FEATURE] : []),
  ];
  // An admission replaces the features that its node had before an upgrade.
  const decoded = decodeCommand(command);
  const others = members.filter(
    ({ node }) => decoded.kind !== 'member.admit' || node !== decoded.node,
  );
  const distinct = new Map(needed.map(({ name, description }) => [name, description]));
  return [...distinct].flatMap(([name, description]) => {
    const nodes = others.filter((member) => lacks(member, name)).map(({ node }) => node);
    if (nodes.length === 0) return [];
    return `${description} need a newer release on ${formatList(nodes, NAMES_MAX)}: upgrade first`;
  });
};

const findUnableCabinets = ({ members }: State, written: Command): string[] => {
  const command = decodeCommand(written);
  const { feature } = traitsOf(command);
  const need = typeof feature === 'function' && feature(command);
  if (!need) return [];
  // A member without a list comes from an old store, which says nothing about its cabinet.
  const unable = members
    .filter((member) => lacks(member, need.feature))
    .flatMap(({ node, intersection, features }) =>
      features && intersection && need.targets.includes(intersection.id)
        ? `${intersection.id} (${node})`
        : [],
    );
  if (unable.length === 0) return [];
  return [
    `${CABINET_FEATURES[need.feature]} cannot be carried out at ${formatList(unable, NAMES_MAX)}: ` +
      'the lamp driver is too old, or the signals belong to an external controller',
  ];
};

/** Returns the reasons why members could not apply `command`, with the members' names. */
export const findUnsupported = (state: State, command: Command): string[] => [
  ...findUnableMembers(state, command),
  ...findUnableCabinets(state, command),
];

/** Returns the reasons why a joining node could not follow the state, or the log's `entries`. */
export const findFeaturesInUse = (
  joining: Member,
  state: State,
  entries: readonly Entry[],
): string[] => {
  const { records, held } = state.registers ?? {};
  const listCommands = () => [
    ...entries.map(({ command }) => command),
    ...[records, held].flatMap(commandsOf),
  ];
  const listAllDescriptions = () => [
    ...state.members.flatMap(({ intersection }) => intersection ?? []),
    ...listDescriptions(listCommands()),
  ];
  const isLacking = ({ name }: { readonly name: string }) => lacks(joining, name);
  const problems = [
    ...listMemberFeatures()
      .filter(isLacking)
      .filter(
        ({ kind, stateField }) =>
          (stateField && stateField in state) || includesKind(listCommands(), kind),
      ),
    ...DESCRIPTION_FEATURES.filter(isLacking).filter(({ isUsedBy }) =>
      listAllDescriptions().some(isUsedBy),
    ),
  ].map(
    ({ description }) =>
      `this district uses ${description}, which need a newer release on ${joining.node}: upgrade first`,
  );
  return [...new Set(problems)];
};
