// Formats values for display. Missing values become a dash.

const MISSING = '–';
const INTEGER = new Intl.NumberFormat('en', { maximumFractionDigits: 0 });
const COMPACT = new Intl.NumberFormat('en', { notation: 'compact', maximumSignificantDigits: 3 });
const BYTE_UNITS = ['B', 'KiB', 'MiB', 'GiB', 'TiB'];
const TIME_UNITS = [[86_400, 'd'], [3600, 'h'], [60, 'min'], [1, 's'], [1e-3, 'ms'], [1e-6, 'µs']];

const ifFinite = (format) => (value) => (Number.isFinite(value) ? format(value) : MISSING);
const round = (value) => Number(value.toPrecision(value < 1000 ? 3 : 4));

export const integer = ifFinite(INTEGER.format);

export const compact = ifFinite(COMPACT.format);

export const percent = ifFinite((ratio) => (ratio > 0 && ratio < 0.01 ? '<1%' : `${Math.round(100 * ratio)}%`));

export const bytes = ifFinite((value) => {
  const exponent = Math.min(Math.floor(Math.log2(Math.max(value, 1)) / 10), BYTE_UNITS.length - 1);
  return `${round(value / 1024 ** exponent)} ${BYTE_UNITS[exponent]}`;
});

/** Formats a duration in seconds. */
export const duration = ifFinite((seconds) => {
  const [size, unit] = TIME_UNITS.find(([limit]) => seconds >= limit) ?? [1, 's'];
  return `${size < 60 ? round(seconds / size) : Math.floor(seconds / size)} ${unit}`;
});

/** Formats an ISO 8601 string or milliseconds since the epoch. */
export function dateTime(value) {
  const options = { dateStyle: 'medium', timeStyle: 'medium', hour12: false };
  return value ? new Date(value).toLocaleString('en', options) : MISSING;
}

export function time(value) {
  return new Date(value).toLocaleTimeString('en-GB');
}

export function json(value) {
  return JSON.stringify(value, null, 2);
}

export function plural(count, noun) {
  return `${integer(count)} ${noun}${count === 1 ? '' : 's'}`;
}

/** Capitalizes a message of the router, unless it starts with a URI. */
export function sentence(text) {
  return /^\w+\.\w/.test(text) ? text : text.charAt(0).toUpperCase() + text.slice(1);
}
