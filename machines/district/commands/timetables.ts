/** Sets or removes the operator's timetable, which overrides the schedule in the district file. */

import type { State } from '../../../protocol/district/log/log-commands.ts';
import type { RegisterDefinition } from '../registers/register-definition.ts';
import type { CommandHandlers } from './command-handler.ts';

const withTimetable = ({ timetable: _, ...state }: State, timetable: State['timetable']): State =>
  timetable ? { ...state, timetable } : state;

export const timetableHandlers: CommandHandlers<'timetable.set'> = {
  'timetable.set': {
    validate: () => [],
    apply: (state, { timetable }) => withTimetable(state, timetable),
    writes: { listTargets: () => [['timetable']], contentOf: ({ timetable }) => timetable },
  },
};

export const timetableRegister: RegisterDefinition = {
  putInForce: (state, { command }) =>
    withTimetable(state, command?.kind === 'timetable.set' ? command.timetable : undefined),
  retire: null,
};
