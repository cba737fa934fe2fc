// Operates the web console by its visible labels. ConsoleIT injects this script into the page.
// The actions return false while their element does not exist, so that the test can retry them.

globalThis.driver = {
  /** Uncaught errors and violations of the Content-Security-Policy. */
  problems: [],

  /** Returns the open dialog, which makes the rest of the page inert, or else the page. */
  scope() {
    return document.querySelector('dialog[open]') ?? document.body;
  },

  find(selector, label) {
    return [...this.scope().querySelectorAll(selector)].find((element) =>
      element.checkVisibility() && !element.matches(':disabled')
        && (element.ariaLabel ?? element.textContent).trim() === label);
  },

  control(label) {
    const control = this.find('label', label)?.control ?? this.find('input, select', label);
    return control?.matches(':enabled') ? control : undefined;
  },

  click(label) {
    const element = this.find('button, a', label);
    element?.click();
    return Boolean(element);
  },

  /** Opens a page by its tab, or else the menu entry that has it. Returns whether the page itself was chosen. */
  open(title) {
    const target = this.find('.page-tabs a, .sidebar a', title);
    const entry = [...document.querySelectorAll('.sidebar a')].find((a) => a.title.split(', ').includes(title));
    (target ?? entry)?.click();
    return Boolean(target);
  },

  /** Toggles a checkbox or selects a radio button. */
  choose(label) {
    const control = this.control(label);
    control?.click();
    return Boolean(control);
  },

  fill(label, value) {
    const control = this.control(label);
    if (control) {
      control.value = value;
      control.dispatchEvent(new Event('input', { bubbles: true }));
    }
    return control?.value === value;
  },

  shows(text) {
    return this.scope().innerText.replace(/\s+/g, ' ').includes(text);
  },

  /** Returns the accessibility violations of the current state in both themes. */
  async violations() {
    const root = document.documentElement;
    const original = root.dataset.bsTheme;
    const found = [];
    for (const theme of ['light', 'dark']) {
      root.dataset.bsTheme = theme;
      // Only the colors differ between the themes.
      const rules = theme === 'dark' ? { runOnly: ['color-contrast'] } : {};
      const { violations } = await axe.run({ ...rules, preload: false, resultTypes: ['violations'] });
      found.push(...violations.map(({ id, nodes }) => `${theme}: ${id}: ${nodes[0].html} ${nodes[0].failureSummary}`));
    }
    root.dataset.bsTheme = original;
    return found;
  },
};

// The tests wait for many polls, so the console polls five times as often.
const setRealInterval = setInterval;
globalThis.setInterval = (task, delayMs) => setRealInterval(task, delayMs / 5);

addEventListener('error', (event) => driver.problems.push(event.message));
addEventListener('unhandledrejection', (event) => driver.problems.push(String(event.reason)));
addEventListener('securitypolicyviolation', (event) =>
  driver.problems.push(`${event.violatedDirective} blocked ${event.blockedURI} in ${event.sourceFile}`));
