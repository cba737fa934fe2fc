// Locations have the form #/page?name=value.

export function currentLocation() {
  const [page, query] = location.hash.replace(/^#\/?/, '').split('?');
  return { page: page || 'overview', params: Object.fromEntries(new URLSearchParams(query)) };
}

export function link(page, params = {}) {
  const query = new URLSearchParams(params);
  return `#/${page}${query.size ? `?${query}` : ''}`;
}

export function navigate(page, params) {
  location.hash = link(page, params);
}
