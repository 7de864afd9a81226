/**
 * The districts for a city in the page, by the names in links. Files are loaded when they are
 * needed.
 */
import type { DistrictFile } from '../../protocol/district/district.ts';
import { type District, withDefaults } from '../../protocol/district/whole-district.ts';
import { town } from '../../simulation/district/town.ts';
import type { DistrictName } from './district-names.ts';

/** Shipped districts are checked by tests, so that the page need not load the check. */
const shipped = ({ default: file }: { default: unknown }): District =>
  withDefaults(file as DistrictFile);

const DISTRICTS: Record<DistrictName, () => District | Promise<District>> = {
  arterial: async () =>
    shipped(await import('../../districts/arterial.json', { with: { type: 'json' } })),
  town9: () => town(9),
  town25: () => town(25),
  town100: () => town(100),
  town200: () => town(200),
  shared: async () =>
    shipped(await import('../../districts/shared.json', { with: { type: 'json' } })),
};

export const districtNamed = async (name: DistrictName): Promise<District> => DISTRICTS[name]();
