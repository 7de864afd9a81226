/**
 * Gives each meaning of a log command its own kind. Five kinds have further meanings through
 * optional fields, because stored logs, signatures and the previous release use these forms:
 *
 * | Kind in the log    | Field          | Decoded kind         |
 * |--------------------|----------------|----------------------|
 * | `district.admit`   |                | `member.admit`       |
 * |                    | `change`       | `description.change` |
 * | `district.dismiss` |                | `member.dismiss`     |
 * |                    | `retire`       | `roster.retire`      |
 * | `order.ready`      |                | `flash.ready`        |
 * |                    | `change`       | `changeover.ready`   |
 * | `preempt.clear`    |                | `preempt.end`        |
 * |                    | `acknowledges` | `alarm.acknowledge`  |
 * |                    | `merge`        | `merge.step`         |
 * | `priority.call`    |                | `priority.request`   |
 * |                    | `checksOut`    | `priority.checkOut`  |
 *
 * Decoding changes only `kind`. Logs, signatures, digests, events and the wire have the encoded
 * command. None of the five kinds keeps its name, so the type checker rejects a decoded command there.
 */
import type { Command } from './log-commands.ts';

type Encoded<K extends Command['kind']> = Extract<Command, { kind: K }>;

/** The command `C` as kind `K`. It has the field `Present`, and lacks the fields `Absent`. */
type Meaning<C, K, Present extends keyof C, Absent extends keyof C = never> = {
  readonly kind: K;
} & Omit<C, 'kind' | Present | Absent> &
  Required<Pick<C, Present>>;

type OverloadedKind =
  'district.admit' | 'district.dismiss' | 'order.ready' | 'preempt.clear' | 'priority.call';

/** A command whose kind says what it does. It exists only in memory. */
export type DecodedCommand =
  | Exclude<Command, { kind: OverloadedKind }>
  | Meaning<Encoded<'district.admit'>, 'member.admit', never, 'change'>
  | Meaning<Encoded<'district.admit'>, 'description.change', 'change'>
  | Meaning<Encoded<'district.dismiss'>, 'member.dismiss', never, 'retire'>
  | Meaning<Encoded<'district.dismiss'>, 'roster.retire', 'retire'>
  | Meaning<Encoded<'order.ready'>, 'flash.ready', never, 'change'>
  | Meaning<Encoded<'order.ready'>, 'changeover.ready', 'change'>
  | Meaning<Encoded<'preempt.clear'>, 'preempt.end', never, 'acknowledges' | 'merge'>
  | Meaning<Encoded<'preempt.clear'>, 'alarm.acknowledge', 'acknowledges'>
  | Meaning<Encoded<'preempt.clear'>, 'merge.step', 'merge', 'acknowledges'>
  | Meaning<Encoded<'priority.call'>, 'priority.request', never, 'checksOut'>
  | Meaning<Encoded<'priority.call'>, 'priority.checkOut', never, 'checksOut'>;

export type DecodedKind = DecodedCommand['kind'];
export type Decoded<K extends DecodedKind> = Extract<DecodedCommand, { kind: K }>;

export const decodeCommand = (command: Command): DecodedCommand => {
  switch (command.kind) {
    case 'district.admit':
      return command.change
        ? { ...command, kind: 'description.change', change: command.change }
        : { ...command, kind: 'member.admit' };
    case 'district.dismiss':
      return command.retire
        ? { ...command, kind: 'roster.retire', retire: command.retire }
        : { ...command, kind: 'member.dismiss' };
    case 'order.ready':
      return command.change
        ? { ...command, kind: 'changeover.ready', change: command.change }
        : { ...command, kind: 'flash.ready' };
    case 'preempt.clear':
      if (command.acknowledges !== undefined)
        return { ...command, kind: 'alarm.acknowledge', acknowledges: command.acknowledges };
      return command.merge
        ? { ...command, kind: 'merge.step', merge: command.merge }
        : { ...command, kind: 'preempt.end' };
    case 'priority.call':
      return { ...command, kind: command.checksOut ? 'priority.checkOut' : 'priority.request' };
    default:
      return command;
  }
};
