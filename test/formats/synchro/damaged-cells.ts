/** Puts `#REF!` into the first filled cell of some rows of a UTDF text, such as `Yellow,3`. */
export const damage = (text: string, ...rows: readonly string[]): string =>
  rows.reduce((damaged, row) => {
    const cell = new RegExp(`^(${row},+)[^,\\n]+`, 'm');
    if (!cell.test(damaged)) throw new Error(`the file has no row ${row}`);
    return damaged.replace(cell, '$1#REF!');
  }, text);
