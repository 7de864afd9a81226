/** Runs the study of `drive` or `bench-traffic`, and writes its report if one is requested. */

import { withStreet } from '../../formats/sumo/network/approach-names.ts';
import { asOperatorError } from '../../formats/sumo/operator-errors.ts';
import { assert } from '../../protocol/assert.ts';
import type { District } from '../../protocol/district/resolved-district.ts';
import { formatList } from '../../protocol/list-text.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import { assertNotMisdirected, writeOutputFiles } from '../../runtime/files/output-file.ts';
import { assertWritableFile } from '../../runtime/files/system-errors.ts';
import { printError } from '../../runtime/io/live-output.ts';
import { pluralise } from '../../runtime/pluralise.ts';
import { findReference } from '../comparison/means.ts';
import { listPeriodWarnings } from '../comparison/short-period.ts';
import { selectReportView, type ViewOptions } from '../diagrams/report-view.ts';
import { listRelaxableIntersections } from '../drive/assumptions.ts';
import { selectControlled } from '../drive/controlled-lights.ts';
import { prepareDrive } from '../drive/drive-setup.ts';
import { describePlans } from '../drive/plan-history.ts';
import { selectOwnDistrict } from '../drive/scenario-defaults.ts';
import { isBaselineControl } from '../drive/simulator/baseline-programs.ts';
import {
  describeAssumptions,
  describeControl,
  describeKeptPrograms,
  listCaveats,
  nameConfiguration,
} from '../report/control-text.ts';
import { planPage } from '../report/page.ts';
import { toReportOutput } from '../report/report.ts';
import type { Study, Variant } from '../report/study.ts';
import { describeScenario, describeSimulator } from '../report/study-inputs.ts';
import {
  type Configuration,
  type RecordedRow,
  runStudy,
  type Study as StudyPlan,
  type StudyRows,
} from './run-study.ts';

export interface ReportedStudy extends StudyPlan, ViewOptions {
  /** The HTML file to write. */
  readonly report?: string | undefined;
}

/** Throws `OperatorError`, before any run if the report cannot be written. */
export const runReportedStudy = async (plan: ReportedStudy): Promise<StudyRows> => {
  const { report, seeds } = plan;
  if (report === undefined) return runStudy(plan);
  assertWritableFile(report);
  assertNotMisdirected(planPage(report));
  const configurationsOf = (file: string) => withReference(plan.configurationsOf(file));
  const scenarios: PreparedScenario[] = [];
  for (const file of plan.files) {
    scenarios.push(await prepare(file, configurationsOf(file), plan));
  }
  const { rows, actuated } = await runStudy({
    ...plan,
    configurationsOf,
    viewOf: (file) => scenarios.find((one) => one.file === file)?.view,
  });
  const rowsPerScenario = rows.length / scenarios.length;
  const studies = scenarios.map((scenario, k) => {
    const study = toStudy(
      scenario,
      rows.slice(k * rowsPerScenario, (k + 1) * rowsPerScenario),
      seeds,
    );
    const street = scenario.street?.name;
    // Several scenarios may be periods of one street.
    const name = scenarios.length > 1 ? withStreet(study.name, street) : (street ?? study.name);
    return { ...study, name, actuatedRuns: actuated };
  });
  const subject = studies.length > 1 ? pluralise(studies.length, 'scenario') : studies[0]?.name;
  const title = `Signal control before and after: ${subject}`;
  writeOutputFiles([toReportOutput(report, { title, command: process.argv.slice(2), studies })]);
  printError(`report: ${report}`);
  return { rows, actuated };
};

/** Adds the existing program if the study has no baseline to serve as "before". */
const withReference = (configurations: readonly Configuration[]): readonly Configuration[] => {
  const [first] = configurations;
  if (first && findReference(configurations) === undefined) {
    return [
      { control: 'filed', options: { ...first.options, control: 'filed' } },
      ...configurations,
    ];
  }
  if (configurations.length > 1) return configurations;
  throw new OperatorError(
    '--report needs a control mode to compare with the existing program; add one to --controls',
  );
};

type PreparedScenario = Awaited<ReturnType<typeof prepare>>;

/** Selects one view for all configurations, so that their diagrams can be compared. */
const prepare = async (
  file: string,
  configurations: readonly Configuration[],
  view: ViewOptions,
) => {
  const { options = {} } = configurations.at(-1) ?? {};
  const { control } = options;
  const setup = await asOperatorError(() =>
    prepareDrive(
      file,
      {
        ...options,
        control: control !== undefined && isBaselineControl(control) ? undefined : control,
      },
      () => {},
    ),
  );
  const { endS, teleportS } = setup;
  const scenario = { ...setup.scenario, ...(endS !== undefined && { endS }) };
  const isOwnDistrict = selectOwnDistrict(scenario, options) !== undefined;
  return {
    file,
    configurations,
    isOwnDistrict,
    street: scenario.street,
    district: setup.district,
    view: selectReportView(setup.district, scenario, view),
    conditions: describeScenario(scenario, {
      teleportS,
      sumo: await asOperatorError(describeSimulator),
    }),
    period: { beginS: scenario.beginS, ...(endS !== undefined && { endS }) },
    notes: control === 'fixed' ? [] : describeFixedSignals(selectControlled(setup)),
    relaxable:
      options.districtFile === undefined && !isOwnDistrict
        ? listRelaxableIntersections(setup.district, scenario.roads)
        : [],
  };
};

const describeFixedSignals = ({ intersections }: District): string[] => {
  const ids = intersections.flatMap(({ id, control }) => (control === 'fixed' ? id : []));
  return ids.length > 0
    ? [`Under Greenwave’s control, these signals run on fixed times: ${formatList(ids)}.`]
    : [];
};

const toStudy = (
  {
    configurations,
    street,
    district,
    isOwnDistrict,
    conditions,
    period,
    notes,
    relaxable,
  }: PreparedScenario,
  rows: readonly RecordedRow[],
  seeds: readonly number[],
): Study => {
  const variants = configurations.map((configuration, k): Variant => {
    const runs = rows.slice(k * seeds.length, (k + 1) * seeds.length);
    const { plan } = runs[0] ?? {};
    const { keptPrograms = [], importWarnings = [], detectionNotes = [] } = runs[0] ?? {};
    const isKept = (location: string) => keptPrograms.some(({ light }) => light === location);
    return {
      name: nameConfiguration(configuration),
      runs,
      timeSpace: runs[0]?.timeSpace,
      conditions: [
        ...describeControl(configuration, configuration.options, { district, isOwnDistrict }),
        ...(plan ? [['Signal plan', describePlans(plan)] as const] : []),
      ],
      // The notes say why a light keeps its program.
      importWarnings: importWarnings.filter(({ location }) => !isKept(location)),
      notes: [
        ...detectionNotes.flatMap(({ code, message }) => (code === 'moreThanFile' ? [] : message)),
        ...describeKeptPrograms(keptPrograms),
        ...listCaveats(configuration, configuration.options, district),
        ...describeAssumptions(relaxable, configuration, configuration.options),
      ],
    };
  });
  const reference = findReference(configurations);
  const [before] = variants.splice(
    configurations.findIndex(({ control }) => control === reference),
    1,
  );
  assert(before, 'a study with a report has a reference');
  const warmUpS = rows[0]?.warmUpS;
  return {
    name: rows[0]?.scenario ?? '',
    lengthUnit: street?.lengthUnit,
    seeds,
    conditions: warmUpS ? [...conditions, ['Warm-up', `${warmUpS} s`]] : conditions,
    notes: [...listPeriodWarnings(period, warmUpS), ...notes],
    before,
    after: variants,
  };
};
