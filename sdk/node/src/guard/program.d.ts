/** The text of `main.ts` and its imports. `embed-guard.mjs` writes it. */
export declare const PROGRAM: string;
