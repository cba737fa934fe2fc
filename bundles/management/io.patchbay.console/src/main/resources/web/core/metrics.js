// Parses the Prometheus text format and computes rates and quantiles from two scrapes.

const SAMPLE = /^(\w+)(?:\{(.*)\})? (\S+)/;
const LABEL = /(\w+)="((?:[^"\\]|\\.)*)"/g;

function parseLabels(text = '') {
  const unescape = (value) => value.replace(/\\(.)/g, (_, char) => (char === 'n' ? '\n' : char));
  return Object.fromEntries([...text.matchAll(LABEL)].map(([, name, value]) => [name, unescape(value)]));
}

/** The metrics of a node at one time. */
export class Scrape {
  /** Seconds since the epoch. */
  time = Date.now() / 1000;
  #samples = new Map();

  constructor(text = '') {
    for (const line of text.split('\n')) {
      const [, name, labels, value] = SAMPLE.exec(line) ?? [];
      if (name) {
        this.#add({ name, labels: parseLabels(labels), value: Number(value) });
      }
    }
  }

  /** Returns a scrape of samples that have a name, labels and a value. */
  static of(samples) {
    const scrape = new Scrape();
    samples.forEach((sample) => scrape.#add(sample));
    return scrape;
  }

  #add({ name, labels, value }) {
    const samples = this.#samples.get(name) ?? [];
    samples.push({ labels, value });
    this.#samples.set(name, samples);
  }

  /** Returns the samples of a metric whose labels satisfy the filter. */
  samples(name, filter = () => true) {
    return (this.#samples.get(name) ?? []).filter((sample) => filter(sample.labels));
  }

  sum(name, filter) {
    return this.samples(name, filter).reduce((total, sample) => total + sample.value, 0);
  }

  /** Returns the value of the first matching sample, or undefined. */
  value(name, filter) {
    return this.samples(name, filter)[0]?.value;
  }

  /** Returns the growth of a counter since an earlier scrape, or 0 if it was reset. */
  increase(earlier, name, filter) {
    return Math.max(0, this.sum(name, filter) - earlier.sum(name, filter));
  }

  /** Returns the growth of a counter per second, or null without an earlier scrape. */
  rate(earlier, name, filter) {
    return earlier ? this.increase(earlier, name, filter) / (this.time - earlier.time) : null;
  }

  /**
   * Estimates a quantile of the observations since an earlier scrape, by linear interpolation
   * within a bucket. Returns null if there were none.
   */
  quantile(earlier, histogram, fraction, filter = () => true) {
    const name = `${histogram}_bucket`;
    const count = (le) => this.increase(earlier, name, (labels) => labels.le === le && filter(labels));
    const rank = earlier ? fraction * count('+Inf') : 0;
    if (rank === 0) {
      return null;
    }
    const bounds = new Set(this.samples(name).map((sample) => sample.labels.le));
    bounds.delete('+Inf');
    let lower = { bound: 0, count: 0 };
    for (const le of [...bounds].sort((a, b) => a - b)) {
      const upper = { bound: Number(le), count: count(le) };
      if (upper.count >= rank) {
        const position = (rank - lower.count) / (upper.count - lower.count);
        return lower.bound + position * (upper.bound - lower.bound);
      }
      lower = upper;
    }
    return lower.bound;
  }
}
