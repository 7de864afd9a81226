/** Retimes a street of Tempe, and audits the result. */
import { existsSync, readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { importUtdf } from '../../formats/synchro/import/import-utdf.ts';
import { parseSynchroInput } from '../../formats/synchro/synchro-input.ts';
import { retimeUtdf } from '../../studies/retime-synchro/retime-utdf.ts';
import { auditRetiming } from '../../tools/synchro/retiming-audit.ts';
import { judgeController } from '../../tools/synchro/timing-exceptions.ts';
import { readUtdfControllers } from '../../tools/synchro/utdf-reader.ts';
import { externalData } from '../external-data.ts';
import { sized } from '../size.ts';

const tempe = externalData('field/tempe/UTDF.csv');

test.runIf(existsSync(tempe))(
  'a retimed street of Tempe passes the audit, imports again, and its lamps show the new timing',
  () => {
    const selection = sized<Parameters<typeof parseSynchroInput>[1]>(
      { signals: ['82', '93', '94', '106'] },
      { street: ['Broadway'] },
    );
    const input = parseSynchroInput(readFileSync(tempe, 'utf8'), selection);
    const { text } = retimeUtdf(input, {
      name: 'tempe',
      cycles: { minS: 90, maxS: 110 },
      leadLag: true,
    });
    const { retimed, problems } = auditRetiming(input.text, text);
    expect(retimed).toBeGreaterThan(sized(2, 10));
    expect(problems).toEqual([]);
    const { district } = importUtdf(text, { name: 'tempe', only: input.ids });
    const controllers = readUtdfControllers(text).filter(({ id }) => input.ids.includes(id));
    expect(controllers.length).toBeGreaterThan(sized(2, 10));
    const deviations = controllers.flatMap(
      (one) => judgeController(district, one, 'fixed').excessive,
    );
    expect(deviations).toEqual([]);
  },
);
