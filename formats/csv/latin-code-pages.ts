/**
 * Tells the Latin code pages apart by their alphabets: `Marsza³kowska` is a word in no language of
 * Windows-1252. Detection libraries need sentences for this, and a file has only a few names.
 */

/** Each language's letters beyond ASCII, as a pattern. Of several code pages that fit, the first is used. */
const ALPHABETS: readonly (readonly [encoding: string, languages: Record<string, string>])[] = [
  [
    'windows-1252',
    {
      spanish: '[áéíóúü]|ñ[aeiouáéíóú]|[ªº]$',
      portuguese: '[áâàçéêíóôú]|[ãõ][eos]|ã$',
      french: '[àâçéèêëîïôùûüÿ]|œ[iu]',
      italianAndCatalan: '[àçèéìíïòóùúü·]',
      germanAndSwedish: '[äåéöüß]',
      danish: '[åæéø]',
      estonian: '[äõöüšž]',
    },
  ],
  ['windows-1254', { turkish: '[âçğıİîöşûü]' }],
  [
    'windows-1250',
    {
      polish: '[ąćęłóśźż]|ń(?![aeiou])',
      czechAndSlovak: '[áäčďéěíľňóôřšťúůýž]',
      hungarian: '[áéíóöőúüű]',
      romanian: '[âîşţ]|ă(?!o)',
      croatian: '[čćđšž]',
    },
  ],
  ['windows-1257', { latvian: '[āčēģīķļņšūž]', lithuanian: '[ąčęėįšųūž]', estonian: '[äõöüšž]' }],
  ['windows-1252', { icelandic: '[áæðéíóöúýþ]' }],
];

/** Includes the symbols that stand for letters in another code page, but no quotes or dashes. */
const WORD = /[a-z\u0080-\u009f¡-ª¬-º¼-˿]{2,}/gi;

export interface CodePageGuess {
  readonly encoding: string;
  /** If the guess may be wrong, a word by which the user can tell. */
  readonly doubtfulWord: string | undefined;
}

export const guessLatinCodePage = (names: Uint8Array): CodePageGuess => {
  const readings = ALPHABETS.map(([encoding, languages]) => {
    const patterns = Object.values(languages).map((one) => new RegExp(`^(${one}|[a-z])+$`, 'i'));
    // Without `stream`, Node.js 20 decodes Windows-1252 as Latin-1.
    const words: string[] =
      new TextDecoder(encoding).decode(names, { stream: true }).match(WORD) ?? [];
    const misfits = words.filter((word) => !patterns.some((pattern) => pattern.test(word)));
    return { encoding, words, misfits };
  });
  const best = readings.reduce((a, b) => (b.misfits.length < a.misfits.length ? b : a));
  const rivals = readings.filter(({ misfits }) => misfits.length === best.misfits.length);
  // Another code page may fit as well, and spell a word differently.
  const disputed = best.words.find((word, k) => rivals.some(({ words }) => words[k] !== word));
  return { encoding: best.encoding, doubtfulWord: best.misfits[0] ?? disputed };
};
