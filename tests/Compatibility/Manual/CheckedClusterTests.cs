using System.Text.RegularExpressions;

namespace Keelson.Compatibility.Manual;

/// <summary>Goal: when pods cannot do their work, <c>keelson status</c> names the machine and the cause.</summary>
internal sealed partial class CheckedClusterTests : PageFixture
{
    private const string Page = "docs/operations/logs.md";

    /// <summary>
    /// A stand-in for the Ingress controller, and a pod that never gets an address. Its policy makes the node drop the
    /// packets of every sandbox that it does not know.
    /// </summary>
    private const string Objects = """
        ---
        {apiVersion: v1, kind: Namespace, metadata: {name: ingress}}
        ---
        {apiVersion: v1, kind: ServiceAccount, metadata: {name: web, namespace: ingress}}
        ---
        apiVersion: v1
        kind: Service
        metadata: {name: traefik, namespace: ingress}
        spec: {type: NodePort, selector: {app: web}, ports: [{port: 80}]}
        ---
        apiVersion: v1
        kind: Pod
        metadata: {name: web, namespace: ingress, labels: {app: web}}
        spec:
          nodeName: m2
          serviceAccountName: web
          terminationGracePeriodSeconds: 0
          containers:
          - {name: web, image: "localhost/shell:1", command: [httpd, -f], ports: [{containerPort: 80, hostPort: 80}]}
        ---
        apiVersion: networking.k8s.io/v1
        kind: NetworkPolicy
        metadata: {name: none}
        spec: {podSelector: {}, policyTypes: [Ingress, Egress]}
        ---
        apiVersion: v1
        kind: Pod
        metadata: {name: stuck}
        spec:
          nodeName: m2
          volumes: [{name: absent, configMap: {name: absent}}]
          containers: [{name: web, image: "localhost/shell:1", volumeMounts: [{name: absent, mountPath: /absent}]}]
        """;

    private PageMachine _master = null!;
    private PageMachine _node = null!;

    [Test]
    public void Status_NamesWhatIsBroken_AndLeavesNothingBehind()
    {
        (_master, _node) = (BootForSetup(), BootForSetup());
        _node.Run(JoinLine().Match(_master.Run("keelson setup")).Value);
        _master.Write("objects.yaml", Objects);
        _master.Await("kubectl get serviceaccount default");
        _master.Run("kubectl apply -f objects.yaml", "kubectl wait -n ingress pod web --for condition=Ready");
        _master.Await("(keelson status || true) | grep 'WARN.*default/stuck cannot start on m2.*absent'");
        Assert.That(
            _master.Try("keelson status").Output,
            Does.Contain("pods resolve a Service's name on m1, m2").And.Contain("it responds on m1, m2")
                .And.Contain("pass between 1 pair of nodes").And.Contain("true for 1 pod")
                .And.Contain("one takes connections on m1, m2").And.Contain("a trial pod starts on m1, m2")
                .And.Contain("a new one works on m1, m2").And.EndWith("0 faults, 2 warnings.\n"));
        Assert.That(_node.Run("keelson status"), Does.Contain("pods reach a Service on m2"));
        _master.Run("! kubectl get all,leases,endpointslices,events -A | grep check", "! ip link | grep keel");
        _node.Run("! ls /var/log/pods | grep trial", "! find /sys/fs/cgroup -name '*keelson?trial*' | grep .");

        RequireFault("forward", "tcp dport 80 reject", "Ingress +it does not respond at 10.0.0.2:80, as tried on m2");
        RequireFault("input", "udp dport 53 reject", "DNS +pods on m2 resolve no name");
        RequireFault("forward", "tcp dport 6443 reject", "services +pods on m2 do not reach the API's Service");
        RequireFault("forward", "meta length > 1300 drop", "pod network +pods connect, but full-size packets are lost");

        _node.Run("ip link set $(ip -brief link | grep -oE '^keel[^@ ]*') down");
        Assert.That(
            _master.Try("keelson status").Output, Does.Match("FAULT +pod network +cut off .*: ingress/web on m2"));
        _master.Await("kubectl get --raw /metrics | grep 'keelson_status_findings{severity=\"fault\"'");
        _master.Run("kubectl delete namespace ingress --wait=false", "kubectl delete pod stuck --wait=false");
        _master.Run("kubectl delete networkpolicy none");
        _master.Await("keelson status | grep 'All is well'");
    }

    [Test]
    [Follows(Page, "Any machine's log", "A support bundle")]
    public void Master_ReadsAnyLog_AndWritesABundleWithoutSecrets()
    {
        (_master, _node) = (BootForSetup(), BootForSetup());
        string join = JoinLine().Match(_master.Run("keelson setup")).Value;
        _node.Run(join);
        _master.Run("kubectl create secret generic shop --from-literal word=swordfish");
        // These machines have no journal, so a program stands in that prints what a careless service might log.
        foreach (PageMachine machine in (PageMachine[])[_master, _node])
        {
            machine.Write("journalctl", $"#!/bin/sh\necho \"asked $*\"; echo 'the word is swordfish'; echo '{join}'\n");
            machine.Run("install journalctl /usr/local/bin");
        }

        string token = Regex.Match(join, @"--token \w+\.(\w+)").Groups[1].Value;
        string log = _master.Run(ManualPage.Read(Page).Section("Any machine's log").Commands);
        Assert.That(log, Does.Contain("--since=-3600s").And.Contain("--token (hidden)").And.Not.Contain(token));
        Assert.That(_master.Try("keelson logs m7").Errors, Does.Contain("no such machine, only m1, m2"));
        Assert.That(_node.Try("keelson logs m1").Errors, Does.Contain("runs on a master"));
        _master.Run(
            "kubectl create clusterrolebinding ann --clusterrole cluster-admin --user ann",
            "! kubectl --as ann get --raw /keelson/support/about",
            "! kubectl --as ann get --raw /keelson/check/offer/m2=10.0.0.9:7",
            "! kubectl --as ann get --raw /api/v1/nodes/m2/proxy/keelson/support/about");

        _master.Run(ManualPage.Read(Page).Section("A support bundle").Commands);
        Assert.That(
            _master.Run("tar -tzf keelson-support.tar.gz"),
            Does.Contain("status.json").And.Contain("machines/m1/settings.txt").And.Contain("machines/m2/log.txt"));
        Assert.That(
            _master.Run("tar -xzOf keelson-support.tar.gz"),
            Does.Contain("the word is (hidden)").And.Not.Contain("swordfish").And.Not.Contain(token));
    }

    [GeneratedRegex("keelson setup join .*")]
    private static partial Regex JoinLine();

    /// <summary>Adds a rule to the node's firewall for one run of the master's status.</summary>
    private void RequireFault(string hook, string rule, string line)
    {
        _node.Run(
            $"nft 'add table ip test; add chain ip test c {{ type filter hook {hook} priority -50; }}'",
            $"nft 'add rule ip test c {rule}'");
        ProcessResult status = _master.Try("keelson status");
        Assert.That(status.Output, Does.Match($"FAULT +{line}"));
        Assert.That(status.ExitCode, Is.EqualTo(1));
        _node.Run("nft delete table ip test");
    }
}
