/** In the bundle of low-caps.ts, each cap registers here the function that sets it, and returns its value of before. */
export const setters = new Map<string, (value: number) => number>()
