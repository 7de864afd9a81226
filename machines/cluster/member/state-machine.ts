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
  continuesLedger,
  EMPTY_LEDGER,
  RECEIPTS_MAX,
  VERSIONS_MAX,
} from '../../../protocol/cluster/replicated-actor.ts';
import { applyClusterCommand } from '../commands/cluster-commands.ts';
import { memoiseApply, type StateMachine } from '../state-machine.ts';

const ORIGIN = 'application';
const NO_REGISTERS = { cluster: ORIGIN, term: 0, count: 0, records: [], held: [], conflicts: [] };

/** A rollback forgets the later versions, so that their events wait again at the next deploy. */
const recordVersion = (version: string, versions: readonly string[] = []): string[] =>
  versions.includes(version)
    ? versions.slice(0, versions.indexOf(version) + 1)
    : [...versions, version].slice(-VERSIONS_MAX);

export const applyActorCommit = <S extends MemberState>(
  state: S,
  command: Extract<MemberCommand, { kind: 'actor.commit' }>,
): S => {
  const before = state.actor ?? { ...EMPTY_LEDGER, text: '' };
  const revision = before.revision + 1;
  const renewed = new Set(command.receipts.map(({ session }) => session));
  const receipts = [
    ...before.receipts.filter(({ session }) => !renewed.has(session)),
    ...command.receipts.map((receipt) => ({ ...receipt, revision })),
  ];
  const actor = {
    revision,
    text: command.text ?? before.text,
    receipts: receipts.slice(-RECEIPTS_MAX),
    horizon: receipts.at(-RECEIPTS_MAX - 1)?.revision ?? before.horizon,
    ...(command.version !== undefined && {
      versions: recordVersion(command.version, state.actor?.versions),
    }),
  };
  return { ...state, actor };
};

export const memberStateMachine: StateMachine<MemberState, MemberCommand> = {
  commands: memberCommands,
  apply: memoiseApply((state: MemberState, command: MemberCommand) =>
    command.kind === 'actor.commit'
      ? applyActorCommit(state, command)
      : applyClusterCommand(state, command),
  ),
  refuse: (command, _, { term }) =>
    command.kind === 'actor.commit' && command.term !== term
      ? { problems: [`the state was computed in term ${command.term}, but the term is ${term}`] }
      : undefined,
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
