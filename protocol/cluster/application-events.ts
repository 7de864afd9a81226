/** The events that `clusterMember` exchanges with an application's own machine. */

/** The events with which a member reports its role and its peers. */
export type RoleEvent =
  /** This member leads, and has committed. `term` grows within the cluster that has the id `cluster`. */
  | { type: 'cluster.leading'; cluster: string; term: number }
  /** This member does not lead. `leader` is null while it knows no leader. */
  | { type: 'cluster.following'; leader: string | null }
  /** The sorted ids of the members that this one can reach, including its own. */
  | { type: 'cluster.membersChanged'; members: readonly string[] }
  /** This member could not join, or has stopped for good. Invoke the actor again to retry. */
  | { type: 'cluster.failed'; reason: string };

/** An event of the application. All of it must be JSON. */
export interface ApplicationEvent {
  readonly type: string;
}

/** The leader, every member in reach, or the member with an id. Each can include the sender. */
export type Recipient = 'leader' | 'all' | { readonly member: string };

/** Why an event was not sent. */
export type NotSentCode = 'noLeader' | 'unknownMember' | 'queueFull' | 'invalid';

/** The events that `clusterMember` sends to its parent. `Event` is what the members send each other. */
export type ClusterEvent<Event extends ApplicationEvent = ApplicationEvent> =
  | RoleEvent
  /** The member `from` has sent `event`. */
  | { type: 'cluster.received'; from: string; event: Event }
  /** A `cluster.send` has had no effect, so it is safe to repeat. */
  | { type: 'cluster.notSent'; to: Recipient; event: Event; code: NotSentCode; reason: string };

/** The events that `clusterMember` accepts. */
export type ClusterRequest<Event extends ApplicationEvent = ApplicationEvent> =
  /** Delivers `event` at most once, and in order for each pair of members. */
  | { type: 'cluster.send'; to: Recipient; event: Event }
  /** Passes the leadership to another member, if this one leads. */
  | { type: 'cluster.stepDown' };
