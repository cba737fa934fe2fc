// The color theme follows the system until the user chooses one.

import { update } from './view.js';

const KEY = 'patchbay.theme';
const prefersDark = matchMedia('(prefers-color-scheme: dark)');

export function currentTheme() {
  return localStorage.getItem(KEY) ?? (prefersDark.matches ? 'dark' : 'light');
}

export function applyTheme() {
  document.documentElement.dataset.bsTheme = currentTheme();
  update();
}

export function toggleTheme() {
  localStorage.setItem(KEY, currentTheme() === 'dark' ? 'light' : 'dark');
  applyTheme();
}

prefersDark.addEventListener('change', applyTheme);
