/** The WebSocket protocol from the control centre to its web UI: one JSON object per message. */
import type { DistrictUpdate } from './city-state.ts';
import type { DistrictOffset } from './layout.ts';

export interface CentreMessage {
  /** Current time on the control centre's clock. The web UI computes ages relative to this time. */
  readonly nowMs: number;
  /**
   * The first message contains the state of all districts. Later messages contain only the changes.
   */
  readonly districts: readonly DistrictUpdate[];
  /** Number of rejected messages, and the reason for the last rejection. */
  readonly refused?: { readonly count: number; readonly last: string };
  /** The current NATS server error, or null once the server has recovered. */
  readonly trouble?: string | null;
  /** The map positions of the districts, read from the `--places` file if one was specified. */
  readonly places?: Readonly<Record<string, DistrictOffset>>;
}
