/**
 * Compares SUMO NEMA programs with a Synchro UTDF file, using only the raw text of both. Shares no
 * code with the importer or the exporter.
 */
type Row = ReadonlyMap<string, string>;

const valueIn = (text: string, name: string): string =>
  new RegExp(`[ "]${name}"?(?: value)?="([^"]*)"`).exec(text)?.[1] ?? '';

/**
 * Returns the rows for one intersection in the UTDF table `Phases` or `Timeplans`, keyed by record
 * name.
 */
const rowsOf = (utdf: string, table: string, id: string): ReadonlyMap<string, Row> => {
  const [, part = ''] = utdf.split(`[${table}]`);
  const [body = ''] = part.split('\n[');
  const lines = body.split(/\r?\n/).map((line) => line.split(','));
  const header = lines.find(([name]) => name === 'RECORDNAME') ?? [];
  return new Map(
    lines
      .filter(([, node]) => node === id)
      .map(([name = '', ...values]) => [
        name,
        new Map(values.map((value, k) => [header[k + 1] ?? '', value])),
      ]),
  );
};

/** Returns all differences, and the number of programs that were compared. */
export const compareRings = (utdf: string, programs: string) => {
  const differences: string[] = [];
  const texts = [...programs.matchAll(/<tlLogic [^>]*type="NEMA"[\s\S]*?<\/tlLogic>/g)];
  for (const [text] of texts) {
    const id = valueIn(text, 'id');
    const phases = rowsOf(utdf, 'Phases', id);
    const timing = rowsOf(utdf, 'Timeplans', id);
    const utdfValue = (name: string, phase: string) => Number(phases.get(name)?.get(`D${phase}`));
    const set = (name: string) => timing.get(name)?.get('DATA') ?? '';
    const cycleS = Number(set('Cycle Length'));
    const compare = (what: string, written: unknown, expected: unknown) => {
      if (`${written}` !== `${expected}`)
        differences.push(`${id} ${what}: ${written}, not ${expected}`);
    };
    const list = (name: string) => valueIn(text, name).split(',').filter(Boolean);
    const inUse = [...(phases.get('MinGreen') ?? [])].flatMap(([column, value]) =>
      /^D\d+$/.test(column) && value !== '' ? column.slice(1) : [],
    );
    const rows = [...text.matchAll(/<phase [^>]*>/g)].map(([row]) => row);
    compare(
      'phases',
      rows.map((row) => valueIn(row, 'name')),
      inUse,
    );
    compare('cycle', valueIn(text, 'total-cycle-length'), cycleS);
    compare('coordinated', valueIn(text, 'coordinate-mode'), set('Control Type') === '3');
    for (const row of rows) {
      const name = valueIn(row, 'name');
      const written = (attribute: string) => Number(valueIn(row, attribute));
      compare(`gap of ${name}`, written('vehext'), utdfValue('VehExt', name));
      compare(`amber of ${name}`, written('yellow'), utdfValue('Yellow', name));
      const splitS =
        (utdfValue('End', name) - utdfValue('Start', name) + cycleS) % cycleS || cycleS;
      const crossingS = utdfValue('Walk', name) + utdfValue('DontWalk', name);
      const bufferS = Math.max(3, utdfValue('Yellow', name) + utdfValue('AllRed', name));
      const walksWithPhase =
        !phases.get('PedCalls')?.get(`D${name}`) && crossingS + bufferS <= splitS;
      const recall = utdfValue('Recall', name);
      const isRecalled = recall === 2 || recall === 4 || (recall === 3 && walksWithPhase);
      const recalledS = (isRecalled && Math.min(crossingS, written('maxDur'))) || 0;
      const minimumS = Math.max(utdfValue('MinGreen', name), recalledS);
      if (row.includes('G')) compare(`minimum green of ${name}`, written('minDur'), minimumS);
      const lastsS = written('maxDur') + written('yellow') + written('red');
      compare(`split of ${name}`, lastsS.toFixed(2), splitS.toFixed(2));
      if (written('red') < utdfValue('AllRed', name))
        differences.push(`${id} red clearance of ${name}`);
    }
    for (const ring of ['ring1', 'ring2']) {
      const order = list(ring).filter((name) => name !== '0');
      order.forEach((name, k) => {
        const next = order[(k + 1) % order.length] ?? '';
        compare(
          `${ring} after ${name}`,
          utdfValue('Start', next) % cycleS,
          utdfValue('End', name) % cycleS,
        );
      });
    }
    for (const barrier of ['barrierPhases', 'barrier2Phases']) {
      const [one = '', other = ''] = list(barrier);
      compare(barrier, utdfValue('End', one), utdfValue('End', other));
    }
    const recalls = (value: number) => inUse.filter((name) => utdfValue('Recall', name) === value);
    compare('maximum recalls', list('maxRecall'), recalls(3));
    const lacking = recalls(1).filter((name) => !list('minRecall').includes(name));
    compare('missing minimum recalls', lacking, []);
    if (set('Control Type') !== '3') continue;
    const coordinated = list('barrier2Phases');
    const references = set('Reference Phase').split('0').filter(Boolean);
    compare(
      'references',
      references.filter((name) => !coordinated.includes(name)),
      [],
    );
    const offsetS = Number(valueIn(text, 'offset'));
    const later = coordinated.map((name) => (utdfValue('Start', name) - offsetS + cycleS) % cycleS);
    compare('first coordinated green after the offset', Math.min(...later), 0);
  }
  return { differences, count: texts.length };
};
