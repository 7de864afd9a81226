/** The unit of traffic for which a flow is measured, presumed or missed. */

/** Traffic that forms one queue: that of a signal group, or with loops that of a lane. */
export interface Stream {
  readonly id: string;
  readonly groups: readonly string[];
  readonly lanes: readonly string[];
  /** Capacity of a permissive green relative to a protected one. Default: 1. */
  readonly permissiveWeight?: number;
}

export interface UnseenFlow {
  readonly stream: Stream;
  readonly perS: number;
}
