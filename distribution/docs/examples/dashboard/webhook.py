# Stands in for the system that receives the orders.
from http.server import BaseHTTPRequestHandler, HTTPServer


class Webhook(BaseHTTPRequestHandler):
    def do_POST(self):
        print(self.path, self.rfile.read(int(self.headers['content-length'])).decode(), flush=True)
        self.send_response(204)
        self.end_headers()


server = HTTPServer(('127.0.0.1', 8099), Webhook)
print('The webhook listens on port', server.server_port, flush=True)
server.serve_forever()
