/** Divides a district into pieces whose size does not grow with the number of intersections. */
import type { Border, Intersection, Link, Numbered } from '../../../protocol/district/district.ts';
import type { ConfiguredPlan } from '../../../protocol/district/plan.ts';
import type { District } from '../../../protocol/district/resolved-district.ts';
import { readDistrict } from './district-file.ts';

type Settings = Omit<District, 'intersections' | 'links' | 'borders' | 'plans' | 'numbered'>;

export interface DistrictPiece {
  readonly intersection?: Intersection;
  readonly link?: Link;
  readonly border?: Border;
  readonly plan?: ConfiguredPlan;
  readonly numberedIntersection?: Numbered['intersections'][number];
  readonly numberedPlan?: NonNullable<Numbered['plans']>[number];
  /** The last piece of a valid file. */
  readonly settings?: Settings;
  /** The only piece of an invalid file. */
  readonly error?: string;
}

export const readDistrictPieces = (file: string): DistrictPiece[] => {
  try {
    const { intersections, links, borders = [], plans, numbered, ...settings } = readDistrict(file);
    return [
      ...intersections.map((intersection) => ({ intersection })),
      ...links.map((link) => ({ link })),
      ...borders.map((border) => ({ border })),
      ...plans.map((plan) => ({ plan })),
      ...(numbered?.intersections ?? []).map((one) => ({ numberedIntersection: one })),
      ...(numbered?.plans ?? []).map((one) => ({ numberedPlan: one })),
      { settings },
    ];
  } catch (error) {
    return [{ error: (error as Error).message }];
  }
};

/** Returns the district or the file's problems, or undefined if the last piece is missing. */
export const joinDistrictPieces = (
  pieces: readonly DistrictPiece[],
): { readonly district: District } | { readonly error: string } | undefined => {
  const { settings, error } = pieces.at(-1) ?? {};
  if (!settings) return error === undefined ? undefined : { error };
  const numbered = {
    intersections: pieces.flatMap(({ numberedIntersection }) => numberedIntersection ?? []),
    plans: pieces.flatMap(({ numberedPlan }) => numberedPlan ?? []),
  };
  const district = {
    ...settings,
    ...(numbered.intersections.length > 0 && { numbered }),
    intersections: pieces.flatMap(({ intersection }) => intersection ?? []),
    links: pieces.flatMap(({ link }) => link ?? []),
    borders: pieces.flatMap(({ border }) => border ?? []),
    plans: pieces.flatMap(({ plan }) => plan ?? []),
  };
  return { district };
};
