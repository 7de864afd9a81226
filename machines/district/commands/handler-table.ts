/** Lists the handler of every command. `merge/outcome/` applies `merge.record`, which needs them all. */

import type { Decoded, DecodedKind } from '../../../protocol/district/log/decoded-command.ts';
import { admissionHandlers } from './admission.ts';
import { callHandlers } from './calls.ts';
import { changeoverHandlers } from './changeovers.ts';
import type { CommandHandler, CommandHandlers } from './command-handler.ts';
import { contractHandlers } from './contract.ts';
import { flashIntervalHandlers } from './flash-intervals.ts';
import { changeHandlers } from './intersection-change.ts';
import { leadershipHandlers } from './leadership.ts';
import { mergeRecordHandlers } from './merge-records.ts';
import { overrideHandlers } from './overrides.ts';
import { planHandlers } from './plans.ts';
import { actorHandlers } from './replicated-actor.ts';
import { rightOfWayHandlers } from './right-of-way.ts';
import { rosterHandlers } from './roster.ts';
import { timetableHandlers } from './timetables.ts';

type HandledKind = Exclude<DecodedKind, 'merge.record'>;

const HANDLERS: CommandHandlers<HandledKind> = {
  ...leadershipHandlers,
  ...admissionHandlers,
  ...rosterHandlers,
  ...changeHandlers,
  ...changeoverHandlers,
  ...contractHandlers,
  ...planHandlers,
  ...timetableHandlers,
  ...overrideHandlers,
  ...callHandlers,
  ...rightOfWayHandlers,
  ...flashIntervalHandlers,
  ...mergeRecordHandlers,
  ...actorHandlers,
};

export const handlerOf = <K extends HandledKind>({
  kind,
}: {
  readonly kind: K;
}): CommandHandler<Decoded<K>> => HANDLERS[kind];
