/** Sends the greens of the `phases` machine to the lamp driver, as one sequence within its horizon. */
import type { Emitted } from '../../../protocol/district/events/event.ts';
import type { ShowLampsRequest } from '../../../protocol/district/events/requests.ts';
import { planBridge } from '../fallback/fallback-bridge.ts';
import { fitSequence } from '../intersection-model/sequence-horizon.ts';
import type { Green } from '../intersection-model/stage-sequence.ts';
import { type Context, controllerStateOf } from './phases-context.ts';

interface ActionArgs {
  readonly context: Context;
  readonly event: { readonly at: number };
  readonly enqueue: { assign(changes: Partial<Context>): void; emit(event: Emitted): void };
}

/**
 * Sends the sequence that ends with `next`, with its bridge if it needs one. A sequence that had to
 * be cut has no bridge, and is renewed halfway to the cut.
 */
export const sendSequence = (
  { context, event: { at }, enqueue }: ActionArgs,
  greens: { readonly current: Green | null; readonly next: Green },
  options: Partial<Pick<ShowLampsRequest, 'notAfterMs' | 'resumes'>> = {},
): void => {
  if (!context.intersection) return;
  const { cutMs, ...sequence } = fitSequence(context.intersection, greens, at);
  const state = context.fallbackCycle && cutMs === undefined && controllerStateOf(context, at);
  const bridge = state && planBridge(state, { green: greens.next, plan: context.plan, at });
  enqueue.emit({ type: 'lamps.show', ...sequence, ...options, ...(bridge && { bridge }) });
  if (cutMs !== context.cutMs) enqueue.assign({ cutMs });
  if (cutMs !== undefined)
    enqueue.emit({ type: 'clock.wake', id: 'phases:renew', atMs: (at + cutMs) / 2 });
};
