/**
 * Puts the values of the roster's registers in force after a merge.
 *
 * | An intersection's register holds  | Result                                             |
 * |-----------------------------------|----------------------------------------------------|
 * | an operator's description         | it is agreed, whatever the files say               |
 * | several of them, which differ     | a dispute: each cabinet keeps its own              |
 * | only files, which differ          | a dispute: the intersection shows no green         |
 * | a retirement, and a description   | the one with the higher command id                 |
 */
import { formatProblemPath } from '../../../../protocol/assert.ts';
import type { State, Voter } from '../../../../protocol/cluster/log-commands.ts';
import { isSameVoter, VACANT } from '../../../../protocol/cluster/roster.ts';
import { checkIntersection } from '../../../../protocol/district/check-intersection.ts';
import type { Intersection } from '../../../../protocol/district/district.ts';
import { nodesOf } from '../../../../protocol/district/queries.ts';
import { applyChange, descriptionOf } from '../../commands/intersection-change.ts';
import { mergesOf } from '../../commands/merge-records.ts';
import { byNode, retireStore, validateNodeChange, withMembers } from '../../commands/roster.ts';
import { digestDescription, toDescription } from '../../registers/file-values.ts';
import { rankValues } from '../../registers/order-values.ts';
import { includesVersion, isFile, type Value } from '../../registers/register-values.ts';

/** Returns the values that may describe an intersection. There is none if it is retired. */
export const listCandidates = (values: readonly Value[]): Value[] => {
  const commands = rankValues(values.filter((value) => !isFile(value)));
  const [first] = commands;
  if (first && toDescription(first)) return commands.filter(toDescription);
  const hasSeenAll = ({ version }: Value) =>
    commands.every((one) => includesVersion(version, one.version));
  return values.filter((one) => isFile(one) && hasSeenAll(one));
};

const withDisputes = (state: State, id: string, rivals: Intersection[], isFile: boolean): State => {
  const merges = mergesOf(state);
  const others = merges.disputes.filter(({ description }) => description.id !== id);
  const disputes = rivals.map((description) => {
    const digest = digestDescription(description);
    const known = merges.disputes.find((one) => digestDescription(one.description) === digest);
    return { group: VACANT, description, nodes: known?.nodes ?? [], ...(isFile && { isFile }) };
  });
  return { ...state, merges: { ...merges, disputes: [...others, ...disputes] } };
};

const withDescription = (state: State, intersection: Intersection): State => {
  const placeholder = {
    node: nodesOf(intersection)[0] ?? '',
    store: VACANT,
    intersection,
    links: [],
  };
  const present = descriptionOf(state, intersection.id);
  if (!present) return { ...state, members: [...state.members, placeholder].sort(byNode) };
  const change = { id: `merge.${mergesOf(state).records}`, from: digestDescription(present) };
  return applyChange(state, { intersection, change });
};

/** Returns the state with the description that a register's values select, or why that is invalid. */
export const selectAgreed = (
  state: State,
  id: string,
  values: readonly Value[],
): State | { readonly problems: string[] } => {
  const candidates = listCandidates(values);
  const descriptions = new Map(
    candidates
      .flatMap((value) => toDescription(value) ?? [])
      .map((one) => [digestDescription(one), one]),
  );
  const present = descriptionOf(state, id);
  const kept = present && descriptions.get(digestDescription(present));
  const [agreed] = kept ? [kept] : descriptions.values();
  const rivals = [...descriptions.values()].filter((one) => one !== agreed);
  const disputed = withDisputes(state, id, rivals, candidates.some(isFile));
  if (!agreed) {
    const members = state.members.filter(({ intersection }) => intersection?.id !== id);
    return withMembers(disputed, members);
  }
  if (kept) return disputed;
  const problems = [
    ...checkIntersection(agreed).map(
      ({ path, message }) => `${formatProblemPath(path)}: ${message}`,
    ),
    ...new Set(validateNodeChange(state, agreed)),
  ].map((problem) => `${id}: ${problem}`);
  return problems.length > 0 ? { problems } : withDescription(disputed, agreed);
};

/** A retirement, or a change that drops a node, retires its store. A change that names it undoes that. */
export const isRetiring = (value: Value): boolean => {
  const description = toDescription(value);
  return !description || !nodesOf(description).includes(value.target[1] ?? '');
};

export const selectRetirement = (state: State, voter: Voter, values: readonly Value[]): State => {
  const [first] = rankValues(values);
  if (!first) return state;
  if (isRetiring(first)) return retireStore(state, voter);
  return { ...state, retired: (state.retired ?? []).filter((one) => !isSameVoter(one, voter)) };
};
