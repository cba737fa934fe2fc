// A minimal XMLHttpRequest for the AutobahnJS long-poll transport. Messages are sent sequentially,
// as if over one connection.

let last = Promise.resolve();

globalThis.XMLHttpRequest = class {
    headers = {};

    open(method, url) {
        this.method = method;
        this.url = url;
    }

    setRequestHeader(name, value) {
        this.headers[name] = value;
    }

    send(body) {
        const { method, url, headers } = this;
        const request = async () => this.finish(await fetch(url, { method, headers, body }));
        const isPoll = url.endsWith('/receive');
        const completion = (isPoll ? Promise.resolve() : last).then(request).catch(() => this.done(0));
        last = isPoll ? last : completion;
    }

    async finish(response) {
        this.responseText = await response.text();
        this.done(response.status, response.statusText);
    }

    done(status, statusText) {
        Object.assign(this, { status, statusText, readyState: 4 });
        this.onreadystatechange();
    }
};
