/** The page is a function of its data. Whoever changes the data asks for one more drawing. */

let draw = () => {};
let isAsked = false;

/** @param {() => void} action */
export function drawWith(action) {
  draw = action;
}

export function redraw() {
  if (!isAsked) {
    isAsked = true;
    requestAnimationFrame(() => {
      isAsked = false;
      draw();
    });
  }
}
