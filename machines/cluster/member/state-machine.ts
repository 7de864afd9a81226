/**
 * The replicated state machine of an application's cluster. It adds one command to those of the
 * cluster, which stores the state of a replicated actor with the receipts for its senders.
 *
 * A member of 0.11.0 runs a district's state machine instead. It records the direction of a merge only
 * while its state has `registers`, which it drops in a term without an `origin`. A leader therefore
 * sends both, although nothing reads their contents.
 */

import {
  type MemberCommand,
  type MemberState,
  memberCommands,
  memberStateSchema,
} from '../../../protocol/cluster/member-commands.ts';
import {
  ACTOR_SYSTEMS,
  type ActorState,
  continuesLedger,
  EMPTY_LEDGER,
  type Ledger,
  RECEIPTS_MAX,
  VERSIONS_MAX,
} from '../../../protocol/cluster/replicated-actor.ts';
import { applyClusterCommand } from '../commands/cluster-commands.ts';
import { isAdmission } from '../commands/roster.ts';
import { memoiseApply, type StateMachine } from '../state-machine.ts';
import { applyChanges, EMPTY_TABLE } from './actor-table.ts';

const ORIGIN = 'application';
const NO_REGISTERS = { cluster: ORIGIN, term: 0, count: 0, records: [], held: [], conflicts: [] };

/** A rollback forgets the later versions, so that their events wait again at the next deploy. */
const recordVersion = (version: string, versions: readonly string[] = []): string[] =>
  versions.includes(version)
    ? versions.slice(0, versions.indexOf(version) + 1)
    : [...versions, version].slice(-VERSIONS_MAX);

type ActorCommit = Extract<MemberCommand, { kind: 'actor.commit' }>;

const applyActors = (before: ActorState, command: ActorCommit): Omit<ActorState, keyof Ledger> => {
  const {
    term,
    version,
    changes = [],
    text = before.text,
    serial = before.serial,
    faults,
  } = command;
  const { staged } = before;
  // What an earlier leader has staged was never acknowledged.
  const all = staged?.term === term ? [...staged.changes, ...changes] : changes;
  if (command.isPartial) return { ...before, staged: { term, changes: all } };
  return {
    text,
    ...(text === null && { actors: applyChanges(before.actors ?? EMPTY_TABLE, all) }),
    ...(serial !== undefined && { serial }),
    ...(faults && { faults }),
    ...(version !== undefined && { versions: recordVersion(version, before.versions) }),
  };
};

export const applyActorCommit = <S extends MemberState>(state: S, command: ActorCommit): S => {
  const before = state.actor ?? { ...EMPTY_LEDGER, text: null };
  const revision = before.revision + 1;
  const renewed = new Set(command.receipts.map(({ session }) => session));
  const receipts = [
    ...before.receipts.filter(({ session }) => !renewed.has(session)),
    ...command.receipts.map((receipt) => ({ ...receipt, revision })),
  ];
  const actor = {
    ...applyActors(before, command),
    revision,
    receipts: receipts.slice(-RECEIPTS_MAX),
    horizon: receipts.at(-RECEIPTS_MAX - 1)?.revision ?? before.horizon,
  };
  return { ...state, actor };
};

const refuseCommand = (command: MemberCommand, { actor }: MemberState, term: number) => {
  if (command.kind === 'actor.commit' && command.term !== term)
    return `the state was computed in term ${command.term}, but the term is ${term}`;
  if (isAdmission(command) && actor?.text === null && !command.features?.includes(ACTOR_SYSTEMS))
    return `${command.node} cannot read the state of this replicated actor; upgrade its Greenwave`;
  return undefined;
};

export const memberStateMachine: StateMachine<MemberState, MemberCommand> = {
  commands: memberCommands,
  apply: memoiseApply((state: MemberState, command: MemberCommand) =>
    command.kind === 'actor.commit'
      ? applyActorCommit(state, command)
      : applyClusterCommand(state, command),
  ),
  refuse: (command, state, { term }) => {
    const problem = refuseCommand(command, state, term);
    return problem === undefined ? undefined : { problems: [problem] };
  },
  expand: (command, _, { term }) => {
    if (command.kind !== 'term.open') return [command];
    const opening = { ...command, origin: { cluster: ORIGIN, term } };
    return [opening];
  },
  stateSchema: memberStateSchema,
  writeSnapshot: (state) => JSON.stringify({ ...state, registers: NO_REGISTERS }),
  continues: (snapshot, committed) =>
    continuesLedger(snapshot.actor ?? EMPTY_LEDGER, committed.actor ?? EMPTY_LEDGER),
};
