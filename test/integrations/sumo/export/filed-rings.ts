/**
 * Compares SUMO NEMA programs with a Synchro UTDF file, using only the raw text of both. Shares no
 * code with the importer or the exporter.
 */
type Row = ReadonlyMap<string, string>;

const valueIn = (text: string, name: string): string =>
  new RegExp(`[ "]${name}"?(?: value)?="([^"]*)"`).exec(text)?.[1] ?? '';

/** Returns a node's rows in the `Phases` or `Timeplans` table, by record name. */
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
export const comparedRings = (utdf: string, programs: string) => {
  const differences: string[] = [];
  const texts = [...programs.matchAll(/<tlLogic [^>]*type="NEMA"[\s\S]*?<\/tlLogic>/g)];
  for (const [text] of texts) {
    const id = valueIn(text, 'id');
    const phases = rowsOf(utdf, 'Phases', id);
    const timing = rowsOf(utdf, 'Timeplans', id);
    const filed = (name: string, phase: string) => Number(phases.get(name)?.get(`D${phase}`));
    const set = (name: string) => timing.get(name)?.get('DATA') ?? '';
    const cycleS = Number(set('Cycle Length'));
    const same = (what: string, written: unknown, wanted: unknown) => {
      if (`${written}` !== `${wanted}`)
        differences.push(`${id} ${what}: ${written}, not ${wanted}`);
    };
    const list = (name: string) => valueIn(text, name).split(',').filter(Boolean);
    const inUse = [...(phases.get('MinGreen') ?? [])].flatMap(([column, value]) =>
      /^D\d+$/.test(column) && value !== '' ? column.slice(1) : [],
    );
    const rows = [...text.matchAll(/<phase [^>]*>/g)].map(([row]) => row);
    same(
      'phases',
      rows.map((row) => valueIn(row, 'name')),
      inUse,
    );
    same('cycle', valueIn(text, 'total-cycle-length'), cycleS);
    same('coordinated', valueIn(text, 'coordinate-mode'), set('Control Type') === '3');
    for (const row of rows) {
      const name = valueIn(row, 'name');
      const written = (attribute: string) => Number(valueIn(row, attribute));
      same(`gap of ${name}`, written('vehext'), filed('VehExt', name));
      same(`amber of ${name}`, written('yellow'), filed('Yellow', name));
      if (row.includes('G'))
        same(`minimum green of ${name}`, written('minDur'), filed('MinGreen', name));
      const splitS = (filed('End', name) - filed('Start', name) + cycleS) % cycleS || cycleS;
      const lastsS = written('maxDur') + written('yellow') + written('red');
      same(`split of ${name}`, lastsS.toFixed(2), splitS.toFixed(2));
      if (written('red') < filed('AllRed', name))
        differences.push(`${id} red clearance of ${name}`);
    }
    for (const ring of ['ring1', 'ring2']) {
      const order = list(ring).filter((name) => name !== '0');
      order.forEach((name, k) => {
        const next = order[(k + 1) % order.length] ?? '';
        same(`${ring} after ${name}`, filed('Start', next) % cycleS, filed('End', name) % cycleS);
      });
    }
    for (const barrier of ['barrierPhases', 'barrier2Phases']) {
      const [one = '', other = ''] = list(barrier);
      same(barrier, filed('End', one), filed('End', other));
    }
    const recalls = (value: number) => inUse.filter((name) => filed('Recall', name) === value);
    same('maximum recalls', list('maxRecall'), recalls(3));
    const lacking = recalls(1).filter((name) => !list('minRecall').includes(name));
    same('missing minimum recalls', lacking, []);
    if (set('Control Type') !== '3') continue;
    const coordinated = list('barrier2Phases');
    const references = set('Reference Phase').split('0').filter(Boolean);
    same(
      'references',
      references.filter((name) => !coordinated.includes(name)),
      [],
    );
    const offsetS = Number(valueIn(text, 'offset'));
    const later = coordinated.map((name) => (filed('Start', name) - offsetS + cycleS) % cycleS);
    same('first coordinated green after the offset', Math.min(...later), 0);
  }
  return { differences, count: texts.length };
};
