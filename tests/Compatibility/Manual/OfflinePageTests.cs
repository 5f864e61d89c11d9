using System.Diagnostics;
using System.Text.RegularExpressions;

namespace Keelson.Compatibility.Manual;

/// <summary>Goal: a shop behind a router loses its power and its connection, and still serves its clients.</summary>
internal sealed partial class OfflinePageTests : PageFixture
{
    private const string Page = "docs/kubernetes/offline.md";
    private const string Stored = "/var/lib/keelson/node/objects.json";

    /// <summary>The shop reaches the master through a NAT, and nothing reaches the shop.</summary>
    private const string Router = """
        table ip router {
          chain outward { type nat hook postrouting priority srcnat; iifname "m2" masquerade fully-random; }
          chain line { type filter hook forward priority -1; }
          chain pass { type filter hook forward priority filter; oifname "m2" ct state new drop; }
        }
        """;

    /// <summary>
    /// The database appends a row for each request, and returns how many it has. The front end finds it by its name in
    /// a headless Service, and reads the count through an ordinary one. Only the front end may reach the database.
    /// </summary>
    private const string Shop = """
        ---
        {apiVersion: v1, kind: Secret, metadata: {name: shop}, stringData: {word: swordfish}}
        ---
        apiVersion: v1
        kind: ConfigMap
        metadata: {name: shop}
        data:
          add: |
            #!/bin/sh
            echo "$QUERY_STRING" >>/rows/all; busybox sync /rows/all; echo; echo added
          count: |
            #!/bin/sh
            echo; grep -c "$(cat /keys/word)" /rows/all
          sell: |
            #!/bin/sh
            get() { busybox timeout 3 busybox wget -qO- "http://$1.default.svc.cluster.local/cgi-bin/$2"; }
            echo; get db-0.peers "add?$WORD" >/dev/null && get db count
        ---
        {apiVersion: v1, kind: Service, metadata: {name: peers}, spec: {clusterIP: None, selector: {app: db}}}
        ---
        {apiVersion: v1, kind: Service, metadata: {name: db}, spec: {selector: {app: db}, ports: [{port: 80}]}}
        ---
        apiVersion: v1
        kind: Service
        metadata: {name: web}
        spec: {type: NodePort, selector: {app: web}, ports: [{port: 80, nodePort: 30080}]}
        ---
        apiVersion: networking.k8s.io/v1
        kind: NetworkPolicy
        metadata: {name: db}
        spec: {podSelector: {matchLabels: {app: db}}, ingress: [{from: [{podSelector: {matchLabels: {app: web}}}]}]}
        ---
        apiVersion: apps/v1
        kind: StatefulSet
        metadata: {name: db}
        spec:
          serviceName: peers
          selector: {matchLabels: {app: db}}
          volumeClaimTemplates:
          - {metadata: {name: rows}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Mi}}}}
          template:
            metadata: {labels: {app: db}}
            spec:
              nodeSelector: {kubernetes.io/hostname: m2}
              terminationGracePeriodSeconds: 1
              tolerations: [{key: node.kubernetes.io/unreachable, operator: Exists, tolerationSeconds: 0,
                effect: NoExecute}]
              volumes:
              - {name: scripts, configMap: {name: shop, defaultMode: 493}}
              - {name: keys, secret: {secretName: shop}}
              containers:
              - name: db
                image: localhost/shell:1
                command: [httpd, -f, -h, /site]
                readinessProbe: {tcpSocket: {port: 80}, periodSeconds: 1}
                volumeMounts:
                - {name: scripts, mountPath: /site/cgi-bin}
                - {name: keys, mountPath: /keys}
                - {name: rows, mountPath: /rows}
        ---
        apiVersion: v1
        kind: Pod
        metadata: {name: web, labels: {app: web}}
        spec:
          nodeName: m2
          terminationGracePeriodSeconds: 1
          volumes: [{name: scripts, configMap: {name: shop, defaultMode: 493}}]
          containers:
          - name: web
            image: localhost/shell:1
            command: [httpd, -f, -h, /site]
            ports: [{containerPort: 80, hostPort: 8080}]
            env: [{name: WORD, valueFrom: {secretKeyRef: {name: shop, key: word}}}]
            volumeMounts: [{name: scripts, mountPath: /site/cgi-bin}]
        ---
        apiVersion: v1
        kind: Pod
        metadata: {name: stranger}
        spec:
          nodeName: m2
          terminationGracePeriodSeconds: 1
          volumes: [{name: scripts, configMap: {name: shop, defaultMode: 493}}]
          containers:
          - name: stranger
            image: localhost/shell:1
            command: [httpd, -f, -h, /site]
            ports: [{containerPort: 80, hostPort: 8081}]
            volumeMounts: [{name: scripts, mountPath: /site/cgi-bin}]
        """;

    private PageMachine _master = null!;
    private PageMachine _shop = null!;

    [Test]
    [Follows(Page, "Autonomous nodes")]
    public void Shop_ThatLosesPowerAndNetwork_ServesWithin30Seconds_AndReconnectsWithAllRows()
    {
        OpenShop();
        int rows = int.Parse(AwaitResponse(30080));

        CutLineAndPower();
        var booted = Stopwatch.StartNew();
        int first = int.Parse(AwaitResponse(30080));
        TestContext.Out.WriteLine($"served {booted.Elapsed.TotalSeconds:F1} s after the boot");
        Assert.That(booted.Elapsed, Is.LessThan(TimeSpan.FromSeconds(30)));
        Assert.That(first, Is.GreaterThan(rows));
        Assert.That(Sell(8080), Is.EqualTo($"{rows = first + 1}"), "the host port");
        AwaitResponse(8081, mayBeEmpty: true);
        Assert.That(Sell(8081), Is.Empty, "the policy keeps other pods from the database");
        Assert.That(
            _shop.Try("keelson status").Output,
            Does.Match("no master has responded since .*3 pods run: default/db-0, default/stranger, default/web"));

        _shop.Run("systemctl restart keelson");
        rows = int.Parse(AwaitResponse(30080));
        _master.Await("kubectl describe node m2 | grep unreachable:NoSchedule");
        _master.Run("sleep 6", "test -z \"$(kubectl get pod db-0 -o jsonpath={.metadata.deletionTimestamp})\"");
        _master.Run("kubectl delete pod stranger --wait=false");

        Switch.Execute("nft", ["flush chain ip router line"]);
        const string IsBack =
            "! kubectl get pod stranger && kubectl wait pod db-0 web --for condition=Ready --timeout 0";
        for (var waited = Stopwatch.StartNew(); _master.Try(IsBack).ExitCode != 0;)
        {
            Assert.That(Sell(30080), Is.EqualTo($"{++rows}"), "no sale fails during the reconnection");
            Assert.That(waited.Elapsed, Is.LessThan(TimeSpan.FromMinutes(2)));
        }

        Assert.That(_master.Run("kubectl get pods -o jsonpath={..restartCount}"), Is.EqualTo("1 1\n"));
        _master.Await($"test $(kubectl exec db-0 -- grep -c swordfish /rows/all) = {rows}");
        Assert.That(_shop.Try("keelson status").Output, Does.Contain("this one is ready").And.Not.Contain("offline"));

        _shop.Run(ManualPage.Read(Page).Section("Autonomous nodes").Commands.Last());
        _shop.Run($"test ! -e {Stored}");
        _master.Await("! kubectl get node m2 -o yaml | grep node.keelson/autonomous");
    }

    [Test]
    public void Shop_WhoseCertificateExpiresOffline_BootsAndServes_AndRenewsItWithoutALogin()
    {
        const string Certificate = "/var/lib/keelson/node.kubeconfig.pem";
        const string AsNode = "kubectl --kubeconfig /var/lib/keelson/node.kubeconfig";
        OpenShop();
        Switch.Execute("nft", ["add rule ip router line drop"]);
        var brief = BriefCertificate.Issue(_master, "m2", TimeSpan.FromSeconds(5));
        _shop.Write("brief.pem", brief.Pem);
        _shop.Run($"cp brief.pem {Certificate}");
        _shop.Await($"test $(date +%s) -gt {brief.End.ToUnixTimeSeconds()}");
        int rows = int.Parse(AwaitResponse(30080));

        CutLineAndPower();
        Assert.That(int.Parse(AwaitResponse(30080)), Is.GreaterThan(rows));
        Assert.That(_shop.Try("keelson status").Output, Does.Contain("expired on"));
        string servers = _shop.Run("pgrep -o -x httpd");
        Switch.Execute("nft", ["flush chain ip router line"]);

        _shop.Await($"! cmp -s brief.pem {Certificate} && {AsNode} get node m2");
        _master.Await("test \"$(kubectl get pod db-0 web -o jsonpath={..restartCount})\" = '1 1'");
        _master.Await("kubectl wait pod db-0 web --for condition=Ready && kubectl exec db-0 -- sh -c :");
        Assert.That(_shop.Run("pgrep -o -x httpd"), Is.EqualTo(servers));
    }

    [Test]
    public void Shop_ThatWasRemovedWhileOffline_StopsItsPods_AndDeletesItsObjects()
    {
        OpenShop();
        CutLineAndPower();
        AwaitResponse(30080);
        _master.Run("keelson leave m2 --now --abandon-volumes");

        Switch.Execute("nft", ["flush chain ip router line"]);

        _shop.Await("grep -q 'this node has left its cluster' /var/log/services");
        _shop.Run($"test ! -e {Stored}", "test -z \"$(pgrep -x httpd)\"", "ls /var/lib/keelson/node/volumes/*/all");
        Assert.That(_shop.Try("keelson status").Errors, Does.Contain("was removed from its cluster"));
    }

    [GeneratedRegex("keelson setup join .*")]
    private static partial Regex JoinLine();

    private void OpenShop()
    {
        (_master, _shop) = (BootForSetup(), BootForSetup());
        Switch.Ip("link set m2 nomaster", "address add 192.168.1.1/24 dev m2");
        Switch.Set("ipv4/ip_forward", "1");
        Switch.Execute("nft", ["--file", "-"], Router);
        _shop.Run(
            "ip address flush eth0", "ip address add 192.168.1.10/24 dev eth0", "ip route add default via 192.168.1.1");
        _shop.Run(JoinLine().Match(_master.Run("keelson setup")).Value);
        _master.Write("shop.yaml", Shop);
        _master.Await("kubectl get serviceaccount default");
        _master.Run("kubectl apply -f shop.yaml");
        _master.Await("kubectl wait pod db-0 web stranger --for condition=Ready");

        // The pods already run, so the node has to store what it did not read for their start.
        _shop.Run(ManualPage.Read(Page).Section("Autonomous nodes").Commands.First());
        _shop.Await($"grep -q Secret/default/shop {Stored} && grep -q PersistentVolume// {Stored}");
        _shop.Await($"test $(grep -o '\"TokenRequest/' {Stored} | wc -l) = 3 && grep -q 'Namespace?' {Stored}");
    }

    /// <summary>The network namespace outlives the machine, so the test removes what a real boot loses.</summary>
    private void CutLineAndPower()
    {
        Switch.Execute("nft", ["add rule ip router line drop"]);
        _shop.Run(
            "systemctl kill --signal STOP keelson",
            "nft flush ruleset",
            "ip address del 10.96.0.10/32 dev lo",
            "echo 0 >/proc/sys/net/ipv4/ip_forward",
            "ip -brief link | grep -oE '^(keel|vxlan)[^@ ]*' | xargs -n 1 ip link del");
        _shop.CutPower();
    }

    /// <summary>What a client in the shop's network gets; null if the connection fails.</summary>
    private string? Sell(int port)
    {
        string request = $"busybox timeout 8 busybox wget -qO- http://192.168.1.10:{port}/cgi-bin/sell";
        string output = Switch.Execute("sh", ["-c", $"{request} 2>/dev/null || echo failed"]).Trim();
        return output == "failed" ? null : output;
    }

    private string AwaitResponse(int port, bool mayBeEmpty = false)
    {
        for (var waited = Stopwatch.StartNew(); waited.Elapsed < TimeSpan.FromMinutes(2); Thread.Sleep(200))
        {
            if (Sell(port) is { } response && (mayBeEmpty || response.Length > 0))
            {
                return response;
            }
        }

        throw new TimeoutException($"port {port} of the shop does not respond");
    }
}
