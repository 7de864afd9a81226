/** Which defects of a Synchro file stop a study, and how they and unread columns are named. */
import { describe, expect, test } from 'vitest';
import { parseVolumeFile } from '../../../formats/synchro/counts/volume-file.ts';
import { importUtdf } from '../../../formats/synchro/import/import-utdf.ts';
import { parseSynchroInput, withStudyErrors } from '../../../formats/synchro/synchro-input.ts';
import { retimeUtdf } from '../../../studies/retime-synchro/retime-utdf.ts';
import { buildLayout } from '../../../studies/scenario/layout.ts';
import { generateUtdfStreet } from '../../../tools/bench/utdf-street.ts';
import { damage } from './damaged-cells.ts';

const street = generateUtdfStreet(5);
const join = ({ warnings }: { readonly warnings: readonly { readonly message: string }[] }) =>
  warnings.map(({ message }) => message).join('\n');
const study = (text: string, signals = ['1']) => parseSynchroInput(text, { signals });
const importText = (text: string) => importUtdf(text, { name: 'street' });

describe('a controller without timed phases', () => {
  const text = street
    .replace(/^Cycle Length,3,.*$/m, 'Cycle Length,3,3.0')
    .replace(/^(MinGreen|MaxGreen|Start|End|LocalStart|Yellow|AllRed),3,.*$/gm, '$1,3,');

  test('is skipped by the import and by a study, with a warning', () => {
    const imported = importText(text);
    expect(imported.district.intersections.map(({ id }) => id)).toEqual(['1', '2', '4', '5']);
    for (const result of [imported, study(text, []), study(text, ['2'])])
      expect(join(result)).toContain('node 3 has no timed phases');
  });

  test('may have zeros instead of empty cells', () => {
    const zeros = text.replace(/^(MinGreen|MaxGreen|Start|End|Yellow),3,$/gm, '$1,3,0,0,0,0');
    expect(join(study(zeros, []))).toContain('node 3 has no timed phases');
  });

  test('is not mentioned in a study elsewhere, and cannot be studied alone', () => {
    expect(join(study(text))).toBe('');
    expect(() => study(text, ['3'])).toThrow('node 3 has no timed phases');
  });
});

describe('in a study of signal 1, a defect', () => {
  const NETWORK = ['Cycle Length', 'Yellow', 'MinGreen', 'BRP', 'Phase1', 'Distance', 'Up ID'];

  test.each([...NETWORK, 'Volume', 'PHF'])(
    'in %s is refused there, and named at signal 3',
    (record) => {
      expect(() => study(damage(street, `${record},1`))).toThrow(`node 1 has ${record} “#REF!”`);
      const input = study(damage(street, `${record},3`));
      expect(join(input)).toContain(`node 3 has ${record} “#REF!”`);
      expect(input.controllers.map(({ id }) => id)).toEqual(['1', '2', '4', '5']);
    },
  );

  test.each(NETWORK)('in %s of the neighbour is refused', (record) => {
    expect(() => study(damage(street, `${record},2`))).toThrow(`node 2 has ${record}`);
  });

  test('in a volume of the neighbour is named, and the neighbour still counts', () => {
    const input = study(damage(street, 'Volume,2'));
    expect(join(input)).toContain('node 2 has Volume');
    expect(input.controllers).toHaveLength(5);
    const { tables, controllers: all } = input;
    const layout = buildLayout(tables, { selected: all.slice(0, 1), all }, () => {});
    expect([...layout.signals.keys()]).toEqual(['1']);
  });

  test('at the next signal is only named if that is over a mile away', () => {
    const far = street.replace(/^Distance,([12]),.*$/gm, 'Distance,$1,6000,6000,6000,6000');
    expect(join(study(damage(far, 'Yellow,2')))).toContain('node 2 has Yellow');
  });
});

test('a retiming writes the rows of a distant defective signal unchanged', () => {
  const text = damage(street, 'Yellow,4', 'Distance,4', 'Cycle Length,5');
  const cycles = { minS: 77, maxS: 77 };
  const result = retimeUtdf(study(text), { name: 'street', cycles, breakCoordination: true });
  const before = text.split('\n');
  const changed = result.text.split('\n').filter((line, k) => line !== before[k]);
  expect(new Set(changed.map((line) => line.split(',')[1]))).toEqual(new Set(['1']));
  expect(join(result)).toMatch(/node 4 has Yellow.*node 5 has Cycle Length.*node 4 has Distance/s);
});

test('a refusal lists the defects of all nodes and tables, and invents none', () => {
  const rows = ['Control Type,1', 'BRP,1', 'Yellow,1', 'AllRed,1', 'Offset,2', 'Speed,1', 'Walk,4'];
  const text = damage(street, ...rows);
  for (const read of [study, importText]) {
    const listed = catchMessage(() => read(text)).matchAll(/node (\d) has (.*?)( “| in \[)/g);
    expect([...listed].map(([, node, record]) => `${record},${node}`).sort()).toEqual(
      rows.toSorted(),
    );
  }
});

test('a refusal lists at most a hundred defects, and counts the others', () => {
  const text = generateUtdfStreet(40).replace(
    /^(Yellow|AllRed|MinGreen),(\d+),[^,]*,[^,]*/gm,
    '$1,$2,x,x',
  );
  const lines = catchMessage(() => importText(text)).split('\n');
  expect(lines).toHaveLength(103);
  expect(lines.at(-2)).toMatch(/and \d+ more at nodes/);
});

const catchMessage = (read: () => unknown): string => {
  try {
    read();
  } catch (error) {
    return String(error);
  }
  return '';
};

describe('a column that is not read', () => {
  const report = (read: () => Parameters<typeof join>[0]) => catchMessage(read) || join(read());

  test.each([
    [',NBT,', ',NB Thru,', /“NB Thru” \(nodes? 1.*\[Lanes\]/],
    [',NBT,', ',,', /number \d+ \(nodes? 1.*heading is missing/],
    [',SBT,', ',nbt,', /“NBT”.*same heading/],
    [',D2,', ',Phase 2,', /“Phase 2”.*\[Phases\]/],
    [',D2,', ',D02,', /“D02”/],
    [',D6,', ',D2,', /“D2”.*same heading/],
    [',NB,', ',North,', /“North”.*\[Links\]/],
    ['INTID,DATA', 'INTID,VALUE', /“VALUE”.*\[Timeplans\]/],
    [/^(MinGreen|MaxGreen|Start|End|LocalStart),1,([^,]*),[^,]*/gm, '$1,1,$2,', /“D2”.*not in use/],
  ])('is named after %s became %s', (good, bad, message) => {
    const text = street.replace(good, bad);
    expect(report(() => study(text))).toMatch(message);
    expect(report(() => importText(text))).toMatch(message);
  });

  test('is named when it leaves no signal to import or to study', async () => {
    const text = generateUtdfStreet(1).replace(',D2,', ',P2,').replace(',D6,', ',P6,');
    expect(() => importText(text)).toThrow(/no controller can be imported.*“P2”/s);
    const input = study(text);
    await expect(
      withStudyErrors('street.csv', input, async () => retimeUtdf(input, { name: 'street' })),
    ).rejects.toThrow(/can be analysed.*“P2”/s);
  });

  test('is not one in another letter case, or one with only zeros', () => {
    const text = street.replace(',NBT,', ',nb-t,').replace(/^Volume,1,.*$/m, '$&,0');
    expect(join(study(text))).toBe('');
  });
});

describe('a volume file', () => {
  const counts = (...rows: string[]) =>
    ['15 Minute Counts', 'DATE,TIME,INTID,EBT,EB Thru,Note', ...rows].join('\n');

  test('names the columns with counts that are not read', () => {
    expect(join(parseVolumeFile(counts('1/1/2026,0700,1,5,6,rain,7')))).toMatch(
      /^columns “EB Thru”, number 7 of the volume file are not read/,
    );
  });

  test('is refused for all defects at the chosen nodes, and for no others', () => {
    const text = counts('1/1/2026,0700,1,5', '1/1/2026,0700,2,x', '1/1/2026,0799,2,5');
    expect(join(parseVolumeFile(text, ['1']))).toMatch(/line 4 has EBT.*line 5 has TIME/s);
    expect(() => parseVolumeFile(text, ['2'])).toThrow(/line 4 has EBT.*line 5 has TIME/s);
  });
});
