/** The version of Greenwave. */
export const VERSION = '0.4.0';
