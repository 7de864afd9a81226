/** The pages of an inspector. `/` shows the first, unless the user has asked for the second. */
export const STATECHARTS_PATH = '/statecharts';
export const STATELY_PATH = '/stately';

/** Key of the access token in `sessionStorage`, which limits the token to one browser tab. */
export const TOKEN_KEY = 'greenwave-token';
