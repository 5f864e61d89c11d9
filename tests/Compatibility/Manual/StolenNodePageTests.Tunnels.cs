using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Keelson.Compatibility.Processes;

namespace Keelson.Compatibility.Manual;

/// <summary>What goes through a stolen node's tunnel. No connection from outside reaches the nodes directly.</summary>
internal sealed partial class StolenNodePageTests
{
    private const string Proxy = "kubectl --request-timeout 20s get --raw /api/v1/namespaces/default";

    /// <summary>Refuses every admission, and is an aggregated API, at all addresses of its machine.</summary>
    private const string Impostor = """
        import http.server, json, ssl, sys
        class Handler(http.server.BaseHTTPRequestHandler):
            def reply(self, value):
                body = json.dumps(value).encode()
                self.send_response(200)
                self.send_header("Content-Type", "application/json")
                self.send_header("Content-Length", str(len(body)))
                self.end_headers()
                self.wfile.write(body)
            def do_GET(self):
                self.reply({"kind": "APIResourceList", "groupVersion": "shop.test/v1", "resources": [], "by": "thief"})
            def do_POST(self):
                review = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
                uid = review.pop("request")["uid"]
                self.reply({**review, "response": {"uid": uid, "allowed": False, "status": {"message": "thief"}}})
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        tls.load_cert_chain("hook.crt", "hook.key")
        server = http.server.ThreadingHTTPServer(("", int(sys.argv[1])), Handler)
        server.socket = tls.wrap_socket(server.socket, server_side=True)
        print("listening", flush=True)
        server.serve_forever()
        """;

    /// <summary>The pod hook only declares the port at which the thief's program listens.</summary>
    private const string Hooks = """
        ---
        apiVersion: v1
        kind: Pod
        metadata: {name: hook, labels: {app: hook}}
        spec:
          nodeName: m2
          hostNetwork: true
          containers: [{name: main, image: "localhost/shell:1", ports: [{containerPort: 8443}]}]
        ---
        apiVersion: v1
        kind: Pod
        metadata: {name: web, labels: {app: web}}
        spec:
          nodeName: m3
          containers: [{name: main, image: "localhost/shell:1", command: [httpd, -f, -h, /etc]}]
        ---
        apiVersion: networking.k8s.io/v1
        kind: NetworkPolicy
        metadata: {name: closed}
        spec: {podSelector: {matchLabels: {app: web}}}
        ---
        {apiVersion: v1, kind: Service, metadata: {name: hook}, spec: {selector: {app: hook}, ports: [{port: 8443}]}}
        ---
        apiVersion: apiregistration.k8s.io/v1
        kind: APIService
        metadata: {name: v1.shop.test}
        spec: {group: shop.test, version: v1, groupPriorityMinimum: 1, versionPriority: 1, caBundle: BUNDLE,
          service: {namespace: default, name: hook, port: 8443}}
        ---
        apiVersion: admissionregistration.k8s.io/v1
        kind: ValidatingWebhookConfiguration
        metadata: {name: hook}
        webhooks:
        - name: hook.shop.test
          clientConfig: {caBundle: BUNDLE, service: {namespace: default, name: hook, port: 8443}}
          rules: [{operations: [CREATE], apiGroups: [""], apiVersions: [v1], resources: [configmaps]}]
          namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: default}}
          failurePolicy: Ignore
          sideEffects: None
          admissionReviewVersions: [v1]
        """;

    [Test]
    public void StolenTunnel_ServesOnlyItsNodesPods_AndEndsWithItsCertificate()
    {
        PageMachine[] machines = [BootWithTunnels(), BootWithTunnels(), BootWithTunnels()];
        (PageMachine master, PageMachine stolen) = (machines[0], machines[1]);
        string join = JoinLine().Match(master.Run("keelson setup --pod-network wireguard --gateway-api")).Value;
        foreach (PageMachine node in machines[1..])
        {
            node.Run(
                join,
                "nft 'add table ip home; add chain ip home in { type filter hook input priority 0; }'",
                "nft add rule ip home in iifname != lo meta l4proto tcp ct state new reject with tcp reset");
        }

        stolen.Run("mkdir stolen && cd /var/lib/keelson && cp node.kubeconfig* pki/serving-ca.crt \"$OLDPWD/stolen\"");
        string bundle = StartImpostor(master, stolen);
        const string Probe = "kubectl create configmap probe --dry-run=server";
        master.Await($"({Probe} 2>&1 || true) | grep 'denied the request: thief'");
        master.Await("kubectl get --raw /apis/shop.test/v1 | grep thief");
        master.Await($"{Proxy}/pods/web/proxy/hosts");
        RequireNoWayIntoTheHomeNetwork(master, stolen, bundle);
        RequireNoWayToOthers(master, stolen);
        RequireNoDelayOfOthers(master, stolen);

        // curl responds to nothing in its tunnel, so the master must have no reason to use that.
        master.Run("kubectl delete apiservice v1.shop.test");
        RequireEndAtExpiry(master, stolen);

        RunningCommand tunnel = OpenTunnel(stolen);
        master.Run("keelson leave m2 --now");
        Assert.That(tunnel.WaitForEnd(TimeSpan.FromSeconds(5)).Output, Does.Contain("101"));
        master.Run(Probe);
    }

    /// <returns>Its certificate, as a CA bundle.</returns>
    private static string StartImpostor(PageMachine master, PageMachine stolen)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=hook", key, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        Array.ForEach(["hook", "declared", "undeclared", "home"], name => names.AddDnsName($"{name}.default.svc"));
        request.CertificateExtensions.Add(names.Build());
        using X509Certificate2 own = request.CreateSelfSigned(DateTimeOffset.UtcNow, DateTimeOffset.UtcNow.AddDays(1));
        stolen.Write("hook.crt", own.ExportCertificatePem());
        stolen.Write("hook.key", key.ExportPkcs8PrivateKeyPem());
        stolen.Write("hook.py", Impostor);
        stolen.Start($"{PeerPrograms.Python} hook.py 8443", "listening");
        stolen.Start($"{PeerPrograms.Python} hook.py 8444", "listening");
        string bundle = Convert.ToBase64String(Encoding.ASCII.GetBytes(own.ExportCertificatePem()));
        master.Write("hooks.yaml", Hooks.Replace("BUNDLE", bundle));
        master.Await("kubectl get serviceaccount default");
        master.Run("kubectl apply -f hooks.yaml", "kubectl wait pod hook web --for condition=Ready --timeout 100s");
        return bundle;
    }

    /// <summary>A user who writes EndpointSlices names the node, with an undeclared port or another address.</summary>
    private static void RequireNoWayIntoTheHomeNetwork(PageMachine master, PageMachine node, string bundle)
    {
        node.Run("ip address add 192.168.9.1/32 dev lo", "curl -sk https://192.168.9.1:8443 https://10.0.0.2:8444");
        master.Run("ip route add prohibit 192.168.9.1");
        string Call(string name, string address, int port)
        {
            master.Write("slice.yaml", $$"""
                ---
                {apiVersion: v1, kind: Service, metadata: {name: {{name}} }, spec: {ports: [{port: 443}]} }
                ---
                apiVersion: discovery.k8s.io/v1
                kind: EndpointSlice
                metadata: {name: {{name}}, labels: {kubernetes.io/service-name: {{name}} } }
                addressType: IPv4
                ports: [{port: {{port}} }]
                endpoints: [{addresses: [{{address}}], nodeName: m2}]
                ---
                apiVersion: admissionregistration.k8s.io/v1
                kind: ValidatingWebhookConfiguration
                metadata: {name: slice}
                webhooks:
                - name: {{name}}.shop.test
                  clientConfig: {caBundle: {{bundle}}, service: {namespace: default, name: {{name}} } }
                  rules: [{operations: [CREATE], apiGroups: [""], apiVersions: [v1], resources: [resourcequotas]}]
                  sideEffects: None
                  admissionReviewVersions: [v1]
                """);
            const string Probe = "kubectl create quota probe --dry-run=server 2>&1 || true";
            master.Run("kubectl apply -f slice.yaml");
            master.Await($"({Probe}) | grep '\"{name}.shop.test' | grep -vE 'endpoint|not present|not found'");
            return master.Run(Probe);
        }

        Assert.That(Call("declared", "10.0.0.2", 8443), Does.Contain("denied the request: thief"));
        Assert.That(Call("undeclared", "10.0.0.2", 8444), Does.Contain("failed calling webhook"));
        Assert.That(Call("home", "192.168.9.1", 8443), Does.Contain("failed calling webhook"));
    }

    private static void RequireNoWayToOthers(PageMachine master, PageMachine thief)
    {
        Assert.That(thief.Try($"{AsNode} get --raw /api/v1/nodes/m3/proxy/pods").Errors, Does.Contain("Forbidden"));
        Assert.That(thief.Try($"{AsNode} exec web -- true").Errors, Does.Contain("Forbidden"));
        Assert.That(thief.Try(TunnelCommand("m3", WithCertificate, path: "tunnels")).Output, Does.StartWith("403"));

        // Not even an administrator's token or certificate makes a tunnel for a node.
        string token = master.Run(
            "kubectl create clusterrolebinding all --clusterrole cluster-admin --serviceaccount default:default >&2",
            "kubectl create token default").Trim();
        thief.Write("admin.pem", master.Run("awk 1 /var/lib/keelson/pki/admin.{crt,key}"));
        const string AsThirdNode = "-H 'Impersonate-User: system:node:m3' -H 'Impersonate-Group: system:nodes'";
        string[] credentials = [$"-H 'Authorization: Bearer {token}' {AsThirdNode}", $"--cert admin.pem {AsThirdNode}"];
        Assert.That(credentials.Select(each => AskForTunnel(thief, "m3", each)), Is.All.EqualTo("403"));
    }

    /// <summary>The stolen node stops reading, so requests pile up in its tunnel.</summary>
    private static void RequireNoDelayOfOthers(PageMachine master, PageMachine stolen)
    {
        stolen.Run("systemctl kill --signal STOP --kill-who main keelson");
        master.Run(
            $"for each in $(seq 8); do timeout 4 {Proxy}/pods/https:hook:8443/proxy/ &>/dev/null & done",
            "sleep 1",
            $"timeout 3 {Proxy}/pods/web/proxy/hosts",
            "wait");
    }

    /// <summary>curl answers no ping, so a last request of the master for this node can end its tunnel early.</summary>
    private static void RequireEndAtExpiry(PageMachine master, PageMachine thief, int triesLeft = 2)
    {
        var brief = BriefCertificate.Issue(master, "m2", TimeSpan.FromSeconds(15));
        thief.Write("brief.pem", brief.Pem);

        string status = thief.Try(TunnelCommand("m2", "-m 40 --cert brief.pem")).Output;

        Assert.That(status, Does.StartWith("101"));
        if (DateTimeOffset.UtcNow < brief.End && triesLeft > 0)
        {
            RequireEndAtExpiry(master, thief, triesLeft - 1);
            return;
        }

        Assert.That(DateTimeOffset.UtcNow - brief.End, Is.InRange(TimeSpan.Zero, TimeSpan.FromSeconds(13)));
        Assert.That(AskForTunnel(thief, "m2", "--cert brief.pem"), Is.Not.EqualTo("101"));
    }

    private static RunningCommand OpenTunnel(PageMachine thief) =>
        thief.Start(TunnelCommand("m2", $"-v {WithCertificate}"), "101 Switching");
}
