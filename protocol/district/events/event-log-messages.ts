/**
 * The messages by which an observer fetches an excerpt of a cabinet's event log. The observer pulls
 * one part at a time and chooses its size, so a transfer never queues more than one part on a link.
 */

import {
  district,
  type MessageDefinition,
  optional,
  reply,
  required,
} from '../../cluster/message-definition.ts';
import { DATE_MS_MAX, DAY_MS } from '../../cluster/time-base.ts';
import { count, Type } from '../../schema.ts';

/** The longest period of one excerpt. A day can have 25 hours. */
export const EXCERPT_MS_MAX = DAY_MS + 3_600_000;
/** The largest excerpt, in characters. A day at a busy intersection takes less than a quarter. */
export const EXCERPT_CHARS_MAX = 4 * 1024 * 1024;
export const PART_CHARS_MAX = 48 * 1024;
/** A node responds within this time, even if the excerpt is not ready. */
export const PART_WAIT_MS_MAX = 1_000;

/** Why a node supplies no excerpt. */
export type ExcerptProblem = 'noLog' | 'unreadable' | 'tooLarge' | 'busy' | 'expired';

export interface ExcerptRequest {
  readonly fromMs: number;
  readonly toMs: number;
  /** True to omit what was in force before `fromMs`, because the client already has it. */
  readonly isSequel?: boolean | undefined;
}

export const unixTimeSchema = Type.Integer({ minimum: 0, maximum: DATE_MS_MAX });
const ticket = required(count, 'Identifies the excerpt among those of the observer.');
const offset = required(count, 'Position of the part in the excerpt, in characters.');

export const eventLogMessages = {
  'node.fetchLog': {
    scope: 'open',
    from: 'an observer',
    to: 'a node that reports `servesEventLog`',
    via: 'one',
    when: 'Sent for each part, after the response to the previous request or a timeout.',
    readBy: 'the node’s event log service',
    payload: Type.Object({
      district,
      reply,
      ticket,
      fromMs: required(unixTimeSchema, 'Start of the period, as Unix time on the cabinet’s clock.'),
      toMs: required(unixTimeSchema, 'End of the period, at most 25 hours later.'),
      isSequel: optional(
        Type.Boolean(),
        'True to omit the plan, the faults and the gaps that were in force before `fromMs`.',
      ),
      offset,
      charsMax: required(
        Type.Integer({ minimum: 1, maximum: PART_CHARS_MAX }),
        'Maximum length of the part.',
      ),
    }),
  },
  'node.logPart': {
    scope: 'open',
    from: 'a node that has received `node.fetchLog`',
    to: 'the `reply` address of the request',
    via: 'one',
    when: 'Sent within 1 s of each request.',
    readBy: 'the observer that requested the event log',
    payload: Type.Object({
      district,
      ticket,
      offset,
      total: optional(
        Type.Integer({ minimum: 0, maximum: EXCERPT_CHARS_MAX }),
        'Length of the whole excerpt. Absent while the node is still reading its log.',
      ),
      data: required(
        Type.String({ maxLength: PART_CHARS_MAX }),
        'A part of the excerpt, which is gzip in Base64. Its first line is a JSON object with the cabinet’s time and its phase and detector numbers. Each further line is an event: the tenths of a second since the previous event or else since 1970, the code and the parameter.',
      ),
      problem: optional(
        Type.String({ maxLength: 64 }),
        'Why there is no excerpt: `noLog`, `unreadable`, `tooLarge`, `busy` or `expired`. Later releases may add values.',
      ),
    }),
  },
} satisfies Record<string, MessageDefinition>;
