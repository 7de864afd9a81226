/**
 * The fields of `greenwave status` that each node reports about itself. A row adds its field to the
 * message `node.alarms`, to each node in `status --json`, and as a section to the printed status.
 * `statusReaders` in `machines/node.ts` reads the values.
 */

import { nameSchema } from '../../cluster/log-commands.ts';
import { optional } from '../../cluster/message-definition.ts';
import type { Static, TSchema } from '../../schema.ts';
import { describeCycleReason } from '../status/control-mode.ts';
import { describeStartupStatus, isWaiting } from '../status/startup-status.ts';

export interface StatusField<S extends TSchema = TSchema> {
  /** Bound its size, because every status report carries the value. */
  readonly schema: S;
  readonly description: string;
  /** The heading of its section. */
  readonly title: string;
  /** Nodes whose values have the same text share a row. */
  format(value: Static<S>): string;
  /** True if a terminal shows the value without `--full`. */
  isUnusual(value: Static<S>): boolean;
}

const statusField = <S extends TSchema>(field: StatusField<S>) => ({
  ...field,
  property: optional(field.schema, field.description),
});

export const statusFields = {
  startup: statusField({
    // Not an enumeration, because later releases may add values.
    schema: nameSchema,
    description: 'The start-up status of the node, such as `verified` or `damagedStore`.',
    title: 'Start-up status',
    format: (status) => `${status} (${describeStartupStatus(status)})`,
    // A wait is shown as an obstacle.
    isUnusual: (status) => status !== 'verified' && !isWaiting(status),
  }),
  cycle: statusField({
    schema: nameSchema,
    description:
      'Under adaptive control, why the signal keeps its plan’s cycle (`fastRoad` or `undetectedLane`), or plans its own greens (`slowStreet`, `freePlan`, `pedestrianPriority` or `uncoordinated`).',
    title: 'Adaptive control',
    format: describeCycleReason,
    isUnusual: () => false,
  }),
};

type StatusFields = typeof statusFields;
export type StatusFieldName = keyof StatusFields;
export type StatusValues = {
  readonly [Name in StatusFieldName]?: Static<StatusFields[Name]['schema']>;
};

export const STATUS_FIELD_NAMES = Object.keys(statusFields) as readonly StatusFieldName[];

/** The fields as properties of a message's payload. */
export const statusProperties = Object.fromEntries(
  STATUS_FIELD_NAMES.map((name) => [name, statusFields[name].property]),
) as { [Name in StatusFieldName]: StatusFields[Name]['property'] };

/** Collects the value of each field, and omits those that are undefined. */
export const collectStatusValues = (
  read: (name: StatusFieldName) => StatusValues[StatusFieldName],
): StatusValues =>
  Object.fromEntries(
    STATUS_FIELD_NAMES.map((name) => [name, read(name)]).filter(([, value]) => value !== undefined),
  );
