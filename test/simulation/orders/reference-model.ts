/** What must be in force at an intersection, given the operators' commands in the order of the log. */
import { readAudit } from '../../../protocol/cluster/audit.ts';
import type { Command } from '../../../protocol/district/log/log-commands.ts';

interface ModelCall {
  readonly id: string;
  readonly fromMs: number;
  readonly untilMs: number;
}

interface ModelOrder {
  readonly requestId: string | undefined;
  readonly stopsSignals: boolean;
  readonly user: string | undefined;
  readonly untilMs: number | undefined;
}

/** Ignores the fields with which clients and nodes implement the rules, such as `suspends`. */
export class ReferenceModel {
  /** The calls of equal rank, by id. */
  readonly calls = new Map<string, ModelCall>();
  /** The order in force, and then those that it suspends. */
  orders: ModelOrder[] = [];
  #entries = 0;

  apply(command: Command, atMs: number): void {
    if (command.kind === 'preempt.call') {
      const { id, afterS = 0, forS } = command;
      // Of two calls that arrive in the same instant, the earlier entry comes first.
      const startMs = atMs + afterS * 1000 + this.#entries++ * 1e-6;
      if ((this.calls.get(id)?.untilMs ?? 0) <= atMs) this.calls.delete(id);
      const fromMs = Math.min(this.calls.get(id)?.fromMs ?? startMs, startMs);
      this.calls.set(id, { id, fromMs, untilMs: startMs + forS * 1000 });
    } else if (command.kind === 'preempt.clear') this.calls.delete(command.id);
    else if (command.kind === 'order.give') {
      const { requestId, untilMs } = command;
      const { user } = readAudit(command.by);
      const order = { requestId, untilMs, user, stopsSignals: command.order !== 'stage' };
      const protects = this.orders.some((one) => one.stopsSignals && one.user !== user);
      this.orders = untilMs !== undefined && protects ? [order, ...this.orders] : [order];
    } else if (command.kind === 'order.end')
      this.orders = command.untilMs === undefined ? [] : this.orders.slice(1);
  }

  /** Returns the id of the call that must be served. */
  findServedCall(atMs: number): string | undefined {
    return [...this.calls.values()]
      .filter(({ fromMs, untilMs }) => fromMs <= atMs && atMs < untilMs)
      .sort((a, b) => a.fromMs - b.fromMs)[0]?.id;
  }
}
