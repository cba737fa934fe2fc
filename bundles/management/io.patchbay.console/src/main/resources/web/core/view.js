// Rendering. State lives in plain objects; after changing it, call update().

import { render } from '../lib/lit-html/lit-html.js';

export { html, svg, nothing } from '../lib/lit-html/lit-html.js';
export { keyed } from '../lib/lit-html/directives/keyed.js';
export { repeat } from '../lib/lit-html/directives/repeat.js';

let rootView = null;
let isScheduled = false;

/** Sets the function that returns the template of the whole application. */
export function mount(view) {
  rootView = view;
  update();
}

/** Renders the application again. Calls within one task are coalesced. */
export function update() {
  if (!isScheduled && rootView) {
    isScheduled = true;
    queueMicrotask(() => {
      isScheduled = false;
      render(rootView(), document.getElementById('app'));
    });
  }
}
