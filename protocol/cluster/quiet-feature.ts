/**
 * The feature by which a node, gateway or command says that it does not depend on routine
 * broadcasts. Its peers may then leave out those that are not meant for it, and repeat the others
 * rarely. A process without the feature, such as one of 0.10.0, receives them all.
 *
 * It is decided for each peer, because gateways and commands are not on the roster:
 *
 * - A machine gives a broadcast an `Audience` (`requests.ts`). The transport knows from the hellos
 *   which peers are quiet, and skips those that do not need it. Multicast skips nobody.
 * - A machine that must know whether a member is quiet reads `isQuiet` of `membership.joined`.
 */

export const QUIET_FEATURE = 'quiet';

/** True if an announcement or a member lists the feature. */
export const isQuiet = ({ features }: { readonly features?: readonly string[] | undefined }) =>
  features?.includes(QUIET_FEATURE) === true;
