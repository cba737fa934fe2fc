import { time } from '../core/format.js';
import { HISTORY_S } from '../core/monitor.js';
import { currentTheme } from '../core/theme.js';
import { html, nothing } from '../core/view.js';
import uPlot from '../lib/uplot/uPlot.esm.js';

const HEIGHT = 180;
const MIN_WINDOW_S = 30;

/** uPlot's own increments jump from one to five minutes, which leaves a single label. */
const TIME_INCREMENTS_S = [5, 10, 15, 30, 60, 90, 120];

/** The increments of an axis that shows bytes. */
export const POWERS_OF_TWO = Array.from({ length: 44 }, (_, exponent) => 2 ** exponent);

/**
 * A line chart of recent points. Its spec has the series, each with a label, a key of the points
 * and optionally isLimit; a format function for values; minRange, the lowest top of the y axis;
 * and optionally the increments of that axis and an emptyText.
 */
class TimeChart extends HTMLElement {
  #plot = null;
  #theme;
  #resizeObserver = new ResizeObserver(() => requestAnimationFrame(() => this.#resize()));
  #model;

  set model(model) {
    this.#model = model;
    this.#draw();
  }

  connectedCallback() {
    this.#resizeObserver.observe(this);
    this.#draw();
  }

  disconnectedCallback() {
    this.#resizeObserver.disconnect();
    this.#destroy();
  }

  #resize() {
    this.#plot?.setSize({ width: this.clientWidth, height: HEIGHT });
  }

  #destroy() {
    this.#plot?.destroy();
    this.#plot = null;
  }

  #draw() {
    if (!this.isConnected || !this.#model) {
      return;
    }
    const { spec, points } = this.#model;
    const data = ['time', ...spec.series.map(({ key }) => key)].map((key) => points.map((point) => point[key]));
    if (this.#theme !== currentTheme()) {
      this.#theme = currentTheme();
      this.#destroy();
    }
    if (this.#plot) {
      this.#plot.setData(data);
    } else {
      this.#plot = new uPlot(this.#options(spec), data, this);
    }
  }

  #options({ series, format, minRange, increments }) {
    const style = getComputedStyle(this);
    const color = (name) => style.getPropertyValue(name).trim();
    const axis = { stroke: color('--bs-secondary-color'), font: `11px ${style.fontFamily}`, ticks: { show: false } };
    // Without a cursor, the legend shows the latest value.
    const legendValue = (plot, value, index, cursor) => format(cursor == null ? plot.data[index].at(-1) : value);
    return {
      width: this.clientWidth,
      height: HEIGHT,
      padding: [10, 24, 0, 0],
      cursor: { y: false, drag: { x: false } },
      legend: { markers: { width: 0, fill: (plot, index) => plot.series[index].stroke() } },
      scales: {
        x: { range: ({ data: [times] }) => [windowStart(times), times.at(-1)] },
        y: { range: (plot, min, max) => [0, Math.max(1.15 * (max ?? 0), minRange)] },
      },
      axes: [
        { ...axis, size: 28, space: 60, incrs: TIME_INCREMENTS_S, grid: { show: false },
          values: (plot, ticks) => ticks.map((s) => time(1000 * s)) },
        { ...axis, size: 62, space: 36, incrs: increments, grid: { stroke: color('--pb-grid'), width: 1 },
          values: (plot, ticks) => ticks.map(format) },
      ],
      series: [{}, ...series.map(({ label, isLimit }, index) => {
        const stroke = color(isLimit ? '--pb-series-limit' : `--pb-series-${index + 1}`);
        // A distant limit would flatten the other lines, so it does not affect the scale.
        const line = isLimit ? { auto: false, dash: [5, 4], width: 1.5 } : { fill: `${stroke}1a`, width: 2 };
        return { label, stroke, value: legendValue, points: { show: false, filter: isolatedPoints }, ...line };
      })],
    };
  }
}

function windowStart(times) {
  return times.at(-1) - Math.min(Math.max(times.at(-1) - times[0], MIN_WINDOW_S), HISTORY_S);
}

/** Returns the indexes of the values without neighbors, which no line would show. */
function isolatedPoints(plot, seriesIndex) {
  const values = plot.data[seriesIndex];
  return [...values.keys()].filter((i) => values[i] != null && values[i - 1] == null && values[i + 1] == null);
}

customElements.define('time-chart', TimeChart);

export function chart(spec, points) {
  const isEmpty = points.every((point) => point[spec.series[0].key] == null);
  return html`
    <div class="chart">
      <time-chart .model=${{ spec, points }}></time-chart>
      ${isEmpty ? html`<span class="chart-placeholder">${spec.emptyText ?? 'Collecting data…'}</span>` : nothing}
    </div>`;
}
