/**
 * The commands that the cluster itself needs in its log, and the state that they produce. A state
 * machine (`machines/cluster/state-machine.ts`) adds commands and fields, which are opaque here. Some
 * names on the wire come from districts, such as `district.admit`, and mean nothing more to the cluster.
 *
 * A voter is identified by its node id *and* its store id, so a node that has lost its disk is a
 * different voter.
 */

import type { TObject } from 'typebox';
import { type Static, Type } from '../schema.ts';
import { auditFields } from './audit.ts';
import { timingSchema } from './timing.ts';
import { contractStateSchema } from './timing-change.ts';

export const VOTERS_MAX = 7;
export const MEMBERS_MAX = 1000;
/** Number of other clusters that the replicated state remembers. */
export const CLUSTERS_MAX = 64;

/** The id of a node or a store in messages. */
export const nameSchema = Type.String({
  minLength: 1,
  maxLength: 64,
  // The name `__proto__` is rejected, because names are used as object keys and this key would set
  // the object's prototype.
  pattern: '^(?!__proto__$)',
});

const digest = Type.String({ pattern: '^[0-9a-f]{16}$' });

/** The features that a node supports (`required-features.ts`). Later releases add names. */
export const featuresSchema = Type.Array(Type.String({ maxLength: 64 }), {
  maxItems: 64,
  description: 'Features that the node supports. A member must list all required ones.',
});

export const voterSchema = Type.Object(
  { node: nameSchema, store: nameSchema },
  {
    title: 'Voter',
    description:
      'A voter, identified by its node id and by the id of the store that holds its votes and its log.',
  },
);
export type Voter = Static<typeof voterSchema>;

/** A list that the wire format requires, and that only a district fills. */
const opaqueList = Type.Array(Type.Unknown());

const memberSchema = Type.Object({
  node: nameSchema,
  store: nameSchema,
  links: opaqueList,
  features: Type.Optional(featuresSchema),
});
export type Member = Static<typeof memberSchema>;

export const directionSchema = Type.Object(
  {
    group: Type.String({ minLength: 1, maxLength: 64, description: 'Name of the other cluster.' }),
    yields: Type.Boolean(),
  },
  { description: 'The final decision whether this cluster yields to one whose name ranks lower.' },
);
export type Direction = Static<typeof directionSchema>;

export const clusterCommands = {
  /**
   * The first log entry of every term. Committing this entry also commits the entries of earlier
   * leaders (Raft, section 5.4.2).
   */
  'term.open': Type.Object({ leader: nameSchema }),
  /** Adds a node to the roster, or replaces its registration. */
  'district.admit': Type.Object({ ...memberSchema.properties, ...auditFields }),
  /**
   * With `retire`, removes nodes from the roster and refuses their stores from then on. Otherwise
   * removes `node`, which may join again.
   */
  'district.dismiss': Type.Object({
    node: nameSchema,
    retire: Type.Optional(
      Type.Object({
        nodes: Type.Array(nameSchema, { maxItems: MEMBERS_MAX }),
        intersections: opaqueList,
      }),
    ),
    ...auditFields,
  }),
  /** Records the `direction` of a merge with another cluster. */
  'merge.record': Type.Object({ direction: Type.Optional(directionSchema) }),
  /** Replaces the set of voters. The new set differs from the previous set by exactly one voter. */
  'voters.change': Type.Object({ voters: Type.Array(voterSchema, { maxItems: VOTERS_MAX + 1 }) }),
  /**
   * First step of a cluster configuration change: the timing parameters in `from` remain in effect,
   * and those in `to` are pending. All nodes accept peers with either configuration.
   */
  'contract.prepare': Type.Object({ from: timingSchema, to: timingSchema, ...auditFields }),
  /**
   * Confirms that a node has applied and persisted the first step of a cluster configuration
   * change. `next` is the digest of the pending configuration. The confirmation is written to the
   * log for two reasons: a new leader must know which nodes have confirmed, and heartbeats cannot
   * carry it because the leader of a large cluster does not receive them from every node. Each
   * configuration change therefore adds one log entry per member, the same number as was needed to
   * admit the members.
   */
  'contract.ready': Type.Object({ next: digest, node: nameSchema, store: nameSchema }),
  /**
   * Second step of a cluster configuration change: the new timing parameters take effect at this
   * log entry. `absent` lists the members that have not confirmed the first step.
   */
  'contract.switch': Type.Object({
    next: digest,
    absent: Type.Array(nameSchema, { maxItems: MEMBERS_MAX }),
  }),
  /** Cancels a cluster configuration change that has been prepared but has not yet taken effect. */
  'contract.withdraw': Type.Object({ next: digest, ...auditFields }),
} as const;

/** The schema of each kind of command, without the field `kind`. */
export type CommandSchemas = Readonly<Record<string, TObject>>;

/** The commands that a table of schemas declares, discriminated by `kind`. */
export type CommandOf<Schemas extends CommandSchemas> = {
  [Kind in keyof Schemas]: { kind: Kind } & Static<Schemas[Kind]>;
}[keyof Schemas];

export type ClusterCommand = CommandOf<typeof clusterCommands>;

/** Any command in a log. `isKind` finds those of the cluster. */
export type Command = { readonly kind: string; readonly [field: string]: unknown };

/** A command has passed the schema of its kind before any machine receives it. */
export const isKind = <Kind extends ClusterCommand['kind']>(
  command: Command | undefined,
  kind: Kind,
): command is Extract<ClusterCommand, { kind: Kind }> => command?.kind === kind;

export const requestIdOf = ({ requestId }: Command): string | undefined =>
  typeof requestId === 'string' ? requestId : undefined;

/** Creates the JSON Schema of all commands of a table. */
export const createCommandSchema = (schemas: CommandSchemas) =>
  Type.Union(
    Object.entries(schemas).map(([kind, { properties }]) =>
      Type.Object({ kind: Type.Literal(kind), ...properties }),
    ),
    { title: 'Command' },
  );

/** One entry of the log. */
export interface Entry<C extends Command = Command> {
  term: number;
  command: C;
}

export const mergeFields = {
  records: Type.Integer({ minimum: 0, description: 'Number of merge records so far.' }),
  directions: Type.Array(directionSchema, { maxItems: CLUSTERS_MAX }),
};

/** The fields that the cluster keeps in every replicated state. */
export const stateFields = {
  voters: Type.Array(voterSchema),
  members: Type.Array(memberSchema, { maxItems: MEMBERS_MAX }),
  retired: Type.Optional(
    Type.Array(voterSchema, {
      maxItems: MEMBERS_MAX,
      description: 'The stores of removed nodes, oldest first. They cannot join again.',
    }),
  ),
  contract: Type.Optional(contractStateSchema),
  merges: Type.Optional(Type.Object(mergeFields)),
};

export const stateSchema = Type.Object(stateFields, { title: 'Replicated state' });
/** What the cluster knows of the replicated state. Voters and members are sorted by node. */
export type State = Static<typeof stateSchema>;
