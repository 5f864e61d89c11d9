/** A new view begins at its top, and one that the user goes back to is where it was left. */

/** For this long, the view may still be loading what makes it tall enough. */
const LOADING_MS = 3000;

/** By the entry of the browser's history. @type {Map<number, number>} */
const positions = new Map();

let entry = 0;

/** @type {{ top: number, until: number } | undefined} */
let wanted;

/** Notes that the address has changed. The former view is still drawn. */
export function arrive() {
  positions.set(entry, scrollY);
  entry = history.state ?? Math.random();
  history.replaceState(entry, '');
  wanted = { top: positions.get(entry) ?? 0, until: Date.now() + LOADING_MS };
}

/** Follows each drawing. */
export function settle() {
  if (wanted) {
    scrollTo(0, wanted.top);
    wanted = Math.abs(scrollY - wanted.top) < 1 || Date.now() > wanted.until ? undefined : wanted;
  }
}

history.scrollRestoration = 'manual';
