/**
 * Reads canvas colours from the style sheet, so that the dark and light themes are defined only
 * once.
 */

export interface Paint {
  readonly ground: string;
  readonly street: string;
  readonly kerb: string;
  readonly text: string;
  readonly faint: string;
  readonly panel: string;
  readonly line: string;
  readonly accent: string;
  readonly accentText: string;
  readonly bad: string;
  readonly warn: string;
  readonly green: string;
  readonly amber: string;
  readonly red: string;
  readonly head: string;
  readonly unlit: string;
  /** The colours of the street map, which `views/map/map.css` defines. */
  readonly asphalt: string;
  readonly marking: string;
  readonly vehicle: string;
  readonly queued: string;
  readonly smallSymbol: string;
  readonly preemption: string;
}

const COLOUR_NAMES: readonly (keyof Paint)[] = [
  ...(['ground', 'street', 'kerb', 'text', 'faint', 'panel', 'line', 'accent'] as const),
  ...(['accentText', 'bad', 'warn', 'green', 'amber', 'red', 'head', 'unlit'] as const),
  ...(['asphalt', 'marking', 'vehicle', 'queued', 'smallSymbol', 'preemption'] as const),
];

/**
 * Reads the colours from CSS custom properties: `--accent-text` becomes `accentText`. Each passes
 * through the canvas's `color`, because a custom property keeps `light-dark()` unresolved.
 */
export const readPaint = (canvas: HTMLCanvasElement): Paint => {
  const entries = COLOUR_NAMES.map((name) => {
    const property = `--${name.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}`;
    canvas.style.color = `var(${property})`;
    return [name, getComputedStyle(canvas).color];
  });
  return Object.fromEntries(entries) as Record<keyof Paint, string>;
};

/** Returns the CSS font shorthand that all canvases use, for a given size and weight. */
export const font = (sizePx: number, weight = 500): string =>
  `${weight} ${sizePx}px system-ui, -apple-system, "Segoe UI", Roboto, sans-serif`;
