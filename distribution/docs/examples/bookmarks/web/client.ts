import { browserLogin, connect } from '@patchbay/client';
import type { Contracts } from './contracts.js';

export const login = browserLogin({ issuer: '/login', clientId: 'web' });
export const client = await connect<Contracts>({
  url: '/ws',
  realm: 'bookmarks',
  login,
  onStatus(status) {
    const text = status.state === 'connected' ? `Logged in as ${status.authid}` : status.error.message;
    document.querySelector('#status')!.textContent = text;
  },
});
