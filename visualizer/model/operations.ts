/**
 * The commands that an operator can give in the web UI, and their outcomes. Unlike the actions of
 * `actions.ts`, they are signed with a key, and the nodes enforce its permissions. The page checks
 * those only to decide what it offers. `server/operation-handlers.ts` runs the commands.
 */

import {
  type OperatorLimits,
  type RequiredPermission,
  WHOLE_DISTRICT,
} from '../../protocol/cluster/operator-limits.ts';
import { type Static, type TObject, Type } from '../../protocol/schema.ts';
import { createRequestSchema, nameSchema } from './actions.ts';
import { timingEditSchema } from './records.ts';

export const DURATION_S_MAX = 366 * 86_400;
/** Without it, a command lasts until another one ends it. */
const duration = { forS: Type.Optional(Type.Integer({ minimum: 1, maximum: DURATION_S_MAX })) };

const define = <S extends TObject>(
  schema: S,
  needs: (fields: Static<S>) => RequiredPermission,
) => ({
  schema,
  needs,
});

export const operationTable = {
  /** Sets flash, dark or the held stage `of`, or returns to normal control. */
  order: define(
    Type.Object({
      intersection: nameSchema,
      order: Type.Enum(['flash', 'dark', 'stage', 'normal']),
      of: Type.Optional(nameSchema),
      ...duration,
    }),
    ({ intersection }) => ({ command: 'order', intersections: [intersection] }),
  ),
  /** Cancels the preemption calls at an intersection, or only those for one signal group. */
  cancelPreemption: define(
    Type.Object({ intersection: nameSchema, group: Type.Optional(nameSchema) }),
    ({ intersection }) => ({ command: 'preempt', intersections: [intersection] }),
  ),
  /** Acknowledges the alarms about some intersections, sensors or nodes. */
  acknowledge: define(
    Type.Object({ about: Type.Array(nameSchema, { minItems: 1, maxItems: 64 }) }),
    () => ({
      command: 'acknowledge',
      intersections: [],
    }),
  ),
  /** Runs a named plan by hand, which suspends the schedule. */
  runPlan: define(Type.Object({ plan: nameSchema, ...duration }), () => ({
    command: 'plan',
    intersections: [WHOLE_DISTRICT],
  })),
  resumeSchedule: define(Type.Object({}), () => ({
    command: 'plan',
    intersections: [WHOLE_DISTRICT],
  })),
  /** Changes one signal's offset and splits. Without a named plan, a copy of the whole plan runs. */
  editTiming: define(timingEditSchema, ({ intersection, plan }) => ({
    command: 'plan',
    intersections: [plan === undefined ? WHOLE_DISTRICT : intersection],
  })),
  /** Undoes an entry of the history. `atMs` and `intersections` are those of its row. */
  undo: define(
    Type.Object({
      number: Type.Integer({ minimum: 1 }),
      atMs: Type.Optional(Type.Number()),
      intersections: Type.Array(nameSchema),
    }),
    ({ intersections }) => ({ command: 'plan', intersections }),
  ),
} as const;

export type OperationKind = keyof typeof operationTable;
type Fields = { [K in OperationKind]: Static<(typeof operationTable)[K]['schema']> };
export type Operation<K extends OperationKind = OperationKind> = {
  [P in K]: { readonly kind: P } & Fields[P];
}[K];

export const operationSchema = createRequestSchema<Operation>(
  Object.entries(operationTable).map(([kind, { schema }]) => [kind, schema]),
);

export const permissionOf = <K extends OperationKind>(
  operation: Operation<K>,
): RequiredPermission => {
  const table: { [P in OperationKind]: { needs: (fields: Fields[P]) => RequiredPermission } } =
    operationTable;
  return table[operation.kind].needs(operation);
};

/** The holder of the key with which the server signs commands. */
export interface Operator {
  /** The name that the history records, such as `ann (key night-shift)`. */
  readonly author: string;
  /** Absent if the key may give every command. */
  readonly limits?: OperatorLimits | undefined;
}

/**
 * The progress of an operation. It is `sending` until the commit, and then `waiting` for the lamps.
 * It ends as `done`, `pending` (in force, but without effect so far), `notShown` (no longer in force,
 * and never confirmed), `refused` (never takes effect) or `unknown` (may still take effect). An
 * outcome is not updated after that, so its text says what was observed, and promises nothing.
 */
export interface Outcome {
  readonly status: 'sending' | 'waiting' | 'done' | 'pending' | 'notShown' | 'refused' | 'unknown';
  readonly text: string;
  /** What stands in the way, each with its remedy. */
  readonly obstacles: readonly string[];
}

/** How the page that gives a command identifies it in the list of outcomes. */
export const commandLabelSchema = Type.Object(
  {
    id: Type.String({ maxLength: 64 }),
    /** The command, as the user has confirmed it. */
    title: Type.String(),
  },
  { additionalProperties: false },
);
export type CommandLabel = Static<typeof commandLabelSchema>;

export interface ListedOutcome extends Outcome, CommandLabel {
  /** When this was known. */
  readonly atMs: number;
}

/** Maximum number of outcomes that the server retains, and that a page lists. */
export const OUTCOMES_MAX = 50;

/** The outcome of a command that was unfinished when the page lost its server. */
export const DISCONNECTED_OUTCOME: Outcome = {
  status: 'unknown',
  text: 'the connection was lost, so the command may be in force. Look for it in the history',
  obstacles: [],
};

export const hasEnded = ({ status }: Outcome): boolean =>
  status !== 'sending' && status !== 'waiting';

export interface OperationOptions {
  /** Why the command is given, for the history. It may be empty. */
  readonly reason: string;
  /** With it, the server lists the outcome in all its pages. */
  readonly label?: CommandLabel;
  readonly onProgress: (outcome: Outcome) => void;
}
