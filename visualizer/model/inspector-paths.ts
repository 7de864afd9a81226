/** The pages of an inspector. `/` shows the first, unless the user has asked for the second. */
export const STATECHARTS_PATH = '/statecharts';
export const STATELY_PATH = '/stately';
