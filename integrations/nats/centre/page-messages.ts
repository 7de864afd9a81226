/** What the centre sends to its page over a WebSocket: one JSON object a message. */
import type { DistrictNews } from './city-state.ts';
import type { Place } from './layout.ts';

export interface CentreMessage {
  /** The time at the centre, from which ages are counted. */
  readonly nowMs: number;
  /** The first message has all districts, and later ones what is new. */
  readonly districts: readonly DistrictNews[];
  /** How many messages were refused, and why the last one was. */
  readonly refused?: { readonly count: number; readonly last: string };
  /** What is wrong with the NATS server; null when it answers again. */
  readonly trouble?: string | null;
  /** Where districts stand, if a file says so. */
  readonly places?: Readonly<Record<string, Place>>;
}
