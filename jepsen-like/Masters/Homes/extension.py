"""A validating webhook that refuses everything, and an aggregated API, which both name the node of their pod."""
import http.server
import json
import signal
import ssl
import sys

folder, port, group, greeting = sys.argv[1:]


class Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def do_POST(self):
        review = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        response = {"uid": review["request"]["uid"], "allowed": False, "status": {"message": greeting}}
        self.answer(200, {"apiVersion": review["apiVersion"], "kind": review["kind"], "response": response})

    def do_GET(self):
        path = self.path.split("?")[0]
        if path == f"/apis/{group}/v1":
            greetings = {"name": "greetings", "singularName": "", "namespaced": False, "kind": "Greeting", "verbs": []}
            self.answer(200, {"kind": "APIResourceList", "groupVersion": f"{group}/v1", "resources": [greetings]})
        elif path == f"/apis/{group}/v1/greetings":
            self.answer(200, {"text": greeting})
        else:
            self.answer(404, {})

    def answer(self, code, value):
        body = json.dumps(value).encode()
        self.send_response(code)
        self.send_header("Content-Type", "application/json")
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)


signal.signal(signal.SIGTERM, lambda *_: sys.exit())
tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
tls.load_cert_chain(f"{folder}/certificate.pem", f"{folder}/key.pem")
server = http.server.ThreadingHTTPServer(("", int(port)), Handler)
# Otherwise one client that is cut off in its handshake would hold up all others.
server.socket = tls.wrap_socket(server.socket, server_side=True, do_handshake_on_connect=False)
server.serve_forever()
