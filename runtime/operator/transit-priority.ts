/** Requests transit signal priority, and measures the time until the green. */

import { onStopSignal } from '../io/process-io.ts';
import { requireGroup } from './command-targets.ts';
import type { DistrictClient } from './district-client.ts';

interface PriorityCall {
  readonly id: string;
  readonly intersection: string;
  readonly group: string;
  readonly forS: number;
}

export interface PriorityResult {
  readonly index: number;
  readonly commitMs: number;
  /** The time until the signal turned green, or null if the priority call expired first. */
  readonly greenMs: number | null;
}

/** Commits a priority call, and waits for the green until the call expires. */
export const requestPriority = async (
  observer: DistrictClient,
  call: PriorityCall,
): Promise<PriorityResult> => {
  requireGroup(observer.state(), call.intersection, call.group);
  let resolveGreen: (atMs: number | null) => void = () => {};
  const green = new Promise<number | null>((resolve) => {
    resolveGreen = resolve;
  });
  observer.onLampStatus((status) => {
    if (status.moment === 'lit' && status.call === call.id) resolveGreen(performance.now());
  });
  const startMs = performance.now();
  const { index, ms: commitMs } = await observer.commit({ kind: 'priority.call', ...call });
  setTimeout(() => resolveGreen(null), call.forS * 1000);
  onStopSignal(() => resolveGreen(null));
  const atMs = await green;
  return { index, commitMs, greenMs: atMs === null ? null : atMs - startMs };
};
