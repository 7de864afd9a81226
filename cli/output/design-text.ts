/** Formats the summary of `greenwave new`. */

import type { Design } from '../../formats/intersection-design/design.ts';
import { formatLocalCommand } from '../../runtime/io/local-command.ts';
import { pluralise } from '../../runtime/pluralise.ts';

export const summariseDesign = (design: Design, file: string) => {
  const { district, method, arms, assumptions, remarks } = design;
  const { groups = [], conflicts = [], stages = [], lanes = [] } = district.intersections[0] ?? {};
  return {
    name: district.name,
    file,
    unreviewed: true,
    method,
    arms,
    assumptions,
    remarks,
    groups: groups.map(({ id }) => id),
    conflicts,
    stages: stages.map(({ id }) => id),
    lanes: lanes.map(({ id }) => id),
    buttons: groups.flatMap(({ id, onCall }) => (onCall ? [id] : [])),
  };
};

export const formatDesign = (design: Design, file: string): string => {
  const summary = summariseDesign(design, file);
  const counts = [
    pluralise(summary.groups.length, 'signal group'),
    pluralise(summary.conflicts.length, 'conflict'),
    pluralise(summary.stages.length, 'stage'),
    ...(file === '-' ? [] : [`written to ${file}`]),
  ];
  return [
    `method: ${summary.method}`,
    ...summary.arms.map((line) => `arm ${line}`),
    ...summary.assumptions.map((line) => `assumed: ${line}`),
    ...summary.remarks.map((line) => `to check: ${line}`),
    `${summary.name}: ${counts.join(', ')}`,
    'The file is marked as unreviewed: drivers of real lamps refuse it until a traffic engineer ' +
      'has checked it and removed the mark. Try it with:',
    `  ${formatLocalCommand({ name: 'up', operands: [file === '-' ? 'FILE' : file] })}`,
    '',
  ].join('\n');
};
