/** Lists the handler of every command. `merge/outcome/` applies `merge.record`, which needs them all. */

import type { Decoded, DecodedKind } from '../../../protocol/district/log/decoded-command.ts';
import { clusterHandlers } from '../../cluster/commands/cluster-commands.ts';
import { applyActorCommit } from '../../cluster/member/state-machine.ts';
import { adjustmentHandlers } from './adjustments.ts';
import { admissionHandlers } from './admission.ts';
import { callHandlers } from './calls.ts';
import { changeoverHandlers } from './changeovers.ts';
import type { CommandHandler, CommandHandlers } from './command-handler.ts';
import { contractHandlers } from './contract.ts';
import { flashIntervalHandlers } from './flash-intervals.ts';
import { changeHandlers } from './intersection-change.ts';
import { mergeRecordHandlers } from './merge-records.ts';
import { overrideHandlers } from './overrides.ts';
import { planSetHandlers } from './plan-set.ts';
import { planHandlers } from './plans.ts';
import { rightOfWayHandlers } from './right-of-way.ts';
import { rosterHandlers } from './roster.ts';
import { timetableHandlers } from './timetables.ts';

type HandledKind = Exclude<DecodedKind, 'merge.record'>;

const HANDLERS: CommandHandlers<HandledKind> = {
  // What these two do to the registers is in `replicated-state/register-upgrade.ts`.
  'term.open': { ...clusterHandlers['term.open'], writes: null },
  'registers.begin': { validate: () => [], apply: (state) => state, writes: null },
  'voters.change': { ...clusterHandlers['voters.change'], writes: null },
  ...admissionHandlers,
  ...rosterHandlers,
  ...changeHandlers,
  ...changeoverHandlers,
  ...contractHandlers,
  ...planHandlers,
  ...planSetHandlers,
  ...adjustmentHandlers,
  ...timetableHandlers,
  ...overrideHandlers,
  ...callHandlers,
  ...rightOfWayHandlers,
  ...flashIntervalHandlers,
  ...mergeRecordHandlers,
  // `greenwave recover` also replays the store of a replicated actor.
  'actor.commit': {
    validate: ({ members }) =>
      members.some(({ intersection }) => intersection)
        ? ['a district has no replicated actor']
        : [],
    apply: applyActorCommit,
    writes: null,
  },
};

export const handlerOf = <K extends HandledKind>({
  kind,
}: {
  readonly kind: K;
}): CommandHandler<Decoded<K>> => HANDLERS[kind];
