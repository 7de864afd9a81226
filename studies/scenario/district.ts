/** Imports the district that the nodes run on a scenario, as `greenwave import` would write it. */

import type { RecordedPlan } from '../../formats/sumo/io/street-record.ts';
import { keepSignals } from '../../formats/synchro/import/chosen-signals.ts';
import { importTables } from '../../formats/synchro/import/import-utdf.ts';
import { listSignals } from '../../formats/synchro/utdf/signal-selection.ts';
import type { Tables } from '../../formats/synchro/utdf/tables.ts';
import { checkDistrict } from '../../protocol/district/check-district.ts';
import type { DistrictFile } from '../../protocol/district/district.ts';
import { markUnreviewed } from '../../protocol/district/review-mark.ts';

export interface ScenarioDistrict {
  /** Absent if the signals form no valid district, as those of a whole city do. */
  readonly district?: DistrictFile;
  readonly plan?: RecordedPlan;
}

/** `imported` has the chosen signals too, but was imported with the other signals in the file. */
export const importDistrict = (
  tables: Tables,
  ids: readonly string[],
  imported: DistrictFile,
): ScenarioDistrict => {
  const all = listSignals(tables);
  const chosen = all.filter(({ id }) => ids.includes(id));
  const district =
    chosen.length === all.length
      ? imported
      : importTables(keepSignals(tables, chosen).tables, { name: 'corridor', plan: tables.plan })
          .district;
  const [plan] = district.plans ?? [];
  return {
    ...('district' in checkDistrict(district) && { district: markUnreviewed(district) }),
    ...(plan && {
      plan: {
        ...(tables.plan !== undefined && { id: plan.id }),
        intersections: plan.intersections.map(({ id, cycleS = plan.cycleS, offsetS }) => ({
          id,
          cycleS,
          offsetS,
        })),
      },
    }),
  };
};
