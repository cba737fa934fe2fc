// Receives one webhook and verifies it with the reference library of Standard Webhooks.
// Prints its port, and then the verified body and the result for a request with another ID.
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
import { Webhook } from 'standardwebhooks';

const webhook = new Webhook(process.argv[2]);

function verify(body, headers) {
  try {
    return JSON.stringify(webhook.verify(body, headers));
  } catch (error) {
    return error.message;
  }
}

const server = createServer(async (request, response) => {
  const body = await text(request);
  console.log(verify(body, request.headers));
  console.log(verify(body, { ...request.headers, 'webhook-id': 'another' }));
  response.writeHead(204).end();
}).listen(0, '127.0.0.1', () => console.log(server.address().port));
