/**
 * The versions of the traffic light exchange list and of the core protocol that a site can speak. A
 * list names statuses, commands and alarms; both sides of a connection must have the same one.
 */

/** In their order. */
export const LIST_VERSIONS = [
  ...(['1.0.7', '1.0.8', '1.0.9', '1.0.10', '1.0.13', '1.0.14', '1.0.15'] as const),
  ...(['1.1', '1.2', '1.2.1'] as const),
] as const;
export type ListVersion = (typeof LIST_VERSIONS)[number];

/** In their order. */
export const CORE_VERSIONS = ['3.1.2', '3.1.3', '3.1.4', '3.1.5', '3.2', '3.2.1', '3.2.2'] as const;
export type CoreVersion = (typeof CORE_VERSIONS)[number];

/** `1.1.0` and `1.1` are one version. */
const plain = (version: string): string => version.replace(/^(\d+\.\d+)\.0$/, '$1');

/** The version that a text names, if it is known. */
export const listVersionOf = (text: string): ListVersion | undefined =>
  LIST_VERSIONS.find((known) => known === plain(text));

/** When something is in the list: from one version on, up to another. */
export interface Span {
  readonly since?: ListVersion;
  readonly until?: ListVersion;
}

export const isIn = (list: ListVersion, { since = '1.0.7', until = '1.2.1' }: Span): boolean => {
  const place = LIST_VERSIONS.indexOf(list);
  return place >= LIST_VERSIONS.indexOf(since) && place <= LIST_VERSIONS.indexOf(until);
};

export const isSameVersion = (a: string, b: string): boolean => plain(a) === plain(b);

/** The latest version of the core that both sides speak. `ours` are in their order. */
export const latestCommon = (
  ours: readonly CoreVersion[],
  offered: readonly string[],
): CoreVersion | undefined =>
  ours.findLast((known) => offered.some((one) => isSameVersion(one, known)));

/** The core can say that a value is unknown, instead of giving one. */
export const hasUnknown = (core: CoreVersion): boolean => core !== '3.1.2';
