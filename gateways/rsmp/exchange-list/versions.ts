/**
 * The supported versions of the RSMP core protocol and of the signal exchange list (SXL) for
 * traffic light controllers. The SXL defines statuses, commands and alarms, and both ends of a
 * connection must use the same SXL version.
 */

/** Supported SXL versions, oldest first. */
export const SXL_VERSIONS = [
  ...(['1.0.7', '1.0.8', '1.0.9', '1.0.10', '1.0.13', '1.0.14', '1.0.15'] as const),
  ...(['1.1', '1.2', '1.2.1'] as const),
] as const;
export type SxlVersion = (typeof SXL_VERSIONS)[number];

/** Supported core protocol versions, oldest first. */
export const CORE_VERSIONS = ['3.1.2', '3.1.3', '3.1.4', '3.1.5', '3.2', '3.2.1', '3.2.2'] as const;
export type CoreVersion = (typeof CORE_VERSIONS)[number];

/** Strips a zero patch number, so that `1.1.0` equals `1.1`. */
const normalise = (version: string): string => version.replace(/^(\d+\.\d+)\.0$/, '$1');

/** Parses an SXL version. Returns undefined if the version is not supported. */
export const parseSxlVersion = (text: string): SxlVersion | undefined =>
  SXL_VERSIONS.find((known) => known === normalise(text));

/** An inclusive range of SXL versions. */
export interface VersionRange {
  readonly since?: SxlVersion;
  readonly until?: SxlVersion;
}

export const isInVersionRange = (
  sxlVersion: SxlVersion,
  { since = '1.0.7', until = '1.2.1' }: VersionRange,
): boolean => {
  const index = SXL_VERSIONS.indexOf(sxlVersion);
  return index >= SXL_VERSIONS.indexOf(since) && index <= SXL_VERSIONS.indexOf(until);
};

export const isSameVersion = (a: string, b: string): boolean => normalise(a) === normalise(b);

/**
 * Returns the latest core version that both sides support. `supported` must be sorted oldest first.
 */
export const negotiateCoreVersion = (
  supported: readonly CoreVersion[],
  offered: readonly string[],
): CoreVersion | undefined =>
  supported.findLast((known) => offered.some((one) => isSameVersion(one, known)));

export const isCoreAtLeast = (core: CoreVersion, oldest: CoreVersion): boolean =>
  CORE_VERSIONS.indexOf(core) >= CORE_VERSIONS.indexOf(oldest);
