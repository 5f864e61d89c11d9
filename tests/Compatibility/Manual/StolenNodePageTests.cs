using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;
using Keelson.Compatibility.Processes;

namespace Keelson.Compatibility.Manual;

/// <summary>Goal: the files of a stolen node can do what the manual says, and nothing after its removal.</summary>
internal sealed partial class StolenNodePageTests : PageFixture
{
    private const string Page = "docs/operations/stolen-machines.md";
    private const string Section = "A stolen node";
    private const string AsNode = "kubectl --kubeconfig stolen/node.kubeconfig";
    private const string WithCertificate = "--cert stolen/node.kubeconfig.pem";

    private const string AsPod = "kubectl --kubeconfig /dev/null --server https://10.0.0.1:6443 "
        + "--certificate-authority stolen/serving-ca.crt --token";

    [Test]
    [Follows(Page, Section)]
    public void StolenFiles_ReachOnlyTheirNodesPods_AndNothingAfterTheRemoval()
    {
        PageMachine[] machines = [BootWithTunnels(), BootWithTunnels(), BootWithTunnels()];
        (PageMachine master, PageMachine stolen, PageMachine neighbour) = (machines[0], machines[1], machines[2]);
        string join = JoinLine().Match(master.Run("keelson setup --pod-network wireguard --gateway-api")).Value;
        stolen.Run(join);
        neighbour.Run(join);
        master.Await("kubectl get serviceaccount default");
        Array.ForEach(["m2", "m3"], node => RunPodWithSecret(master, node));
        master.Run("keelson backup before.tar");
        stolen.Run(
            "mkdir stolen && cd /var/lib/keelson && cp node.kubeconfig* pki/serving-ca.crt \"$OLDPWD/stolen\"",
            "find node/pods -name token -type f -exec awk 1 {} + >\"$OLDPWD/stolen/tokens\"",
            "test ! -e bootstrap.kubeconfig");
        string key = stolen.Run("wg show all public-key | cut -f 2 | head -n 1").Trim();
        neighbour.Await($"wg show all peers | grep -F '{key}'");
        RequireOnlyOwnPods(stolen);
        master.Await("kubectl get pods -n ingress -o wide | grep -E '^traefik-.{5} .* m1 '");
        master.Run("! kubectl get pods -n ingress -o wide | grep -E '^traefik-.{5} .* m[23] '");
        RunningCommand watch =
            stolen.Start($"sh -c '{AsNode} get pods --field-selector spec.nodeName=m2 -w; echo ended'", "m2");
        stolen.Run("systemctl kill --signal STOP --kill-who main keelson");

        Assert.That(master.Try("keelson leave m22 --now --abandon-volumes").Errors, Does.Contain("there is no node"));
        master.Replacements["NAME"] = "m2";
        master.Follow(ManualPage.Read(Page).Section(Section));

        RequireShutOut(stolen);
        RequireValidSignature(stolen.Run("head -n 1 stolen/tokens").Trim(), master);
        Assert.That(watch.WaitForOutput("ended"), Is.True);
        neighbour.Run($"timeout 10 sh -c \"while wg show all peers | grep -qF '{key}'; do sleep 0.2; done\"");
        Assert.That(master.Run("kubectl get pod m3 -o jsonpath={..restartCount}"), Is.EqualTo("0\n"));
        master.Run("systemctl restart keelson");
        master.Await("kubectl get node m3");
        RequireShutOut(stolen);

        stolen.Run("systemctl kill --signal CONT --kill-who main keelson");
        stolen.Await("grep -q 'this node has left its cluster' /var/log/services");
        master.Run("keelson backup removed.tar");
        stolen.Run(join);
        RunPodWithSecret(master, "m2");
        RequireShutOut(stolen);
        Assert.That(master.Run("keelson setup --restore removed.tar --yes"), Does.Contain("are refused: m2."));
        string restore = master.Run("keelson setup --restore before.tar --yes");
        Assert.That(restore.Split("replaced machines work again: m2."), Has.Length.EqualTo(3), "in the plan and last");
        Assert.That(master.Try("keelson status").Output, Does.Contain("replaced machines work again: m2"));
    }

    [GeneratedRegex("keelson setup join .*")]
    private static partial Regex JoinLine();

    /// <summary>The pod and its Secret are named after their node.</summary>
    private static void RunPodWithSecret(PageMachine master, string node)
    {
        master.Write("pod.yaml", $$"""
            ---
            {apiVersion: v1, kind: Secret, metadata: {name: {{node}} }, stringData: {word: swordfish} }
            ---
            apiVersion: v1
            kind: Pod
            metadata: {name: {{node}} }
            spec:
              nodeName: {{node}}
              terminationGracePeriodSeconds: 1
              containers: [{name: main, image: "localhost/shell:1", envFrom: [{secretRef: {name: {{node}} } }]}]
            """);
        master.Run("kubectl apply -f pod.yaml", $"kubectl wait pod {node} --for condition=Ready --timeout 100s");
    }

    /// <summary>As a service does that does not ask the cluster.</summary>
    private static void RequireValidSignature(string token, PageMachine master)
    {
        using var key = RSA.Create();
        key.ImportFromPem(master.Run("cat /var/lib/keelson/pki/service-accounts.key"));
        int end = token.LastIndexOf('.');
        (byte[] text, byte[] signature) =
            (Encoding.ASCII.GetBytes(token[..end]), Base64Url.DecodeFromChars(token.AsSpan(end + 1)));
        Assert.That(key.VerifyData(text, signature, HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1));
    }

    /// <summary>Returns the HTTP status. An open tunnel is given up after two seconds.</summary>
    private static string AskForTunnel(PageMachine thief, string node, string credentials = WithCertificate) =>
        thief.Try(TunnelCommand(node, $"-m 2 {credentials}")).Output.Trim();

    private static string TunnelCommand(string node, string options, string path = "tunnel") =>
        $"curl -s -o /dev/null -w %{{http_code}} --http1.1 --cacert stolen/serving-ca.crt {options} "
        + $"-H 'Connection: Upgrade' -H 'Upgrade: keelson-tunnel/1' -H 'Keelson-Node: {node}' "
        + $"https://10.0.0.1:6443/keelson/{path}";

    private static void RequireOnlyOwnPods(PageMachine thief)
    {
        thief.Run($"{AsNode} get secret m2", $"{AsPod} $(head -n 1 stolen/tokens) auth whoami");
        Assert.That(thief.Try($"{AsNode} get secret m3").Errors, Does.Contain("Forbidden"));
        thief.Run($"{AsNode} --as system:keelson-network get pods,nodes,endpointslices -A");
        Assert.That(thief.Try($"{AsNode} --as system:keelson-network get secret m3").Errors, Does.Contain("Forbidden"));
        const string Cordon = """'{"spec":{"unschedulable":true}}'""";
        Assert.That(thief.Try($"{AsNode} patch node m3 -p {Cordon}").Errors, Does.Contain("Forbidden"));
        Assert.That(
            thief.Run($"for token in $(cat stolen/tokens); do {AsPod} $token auth can-i list secrets -A || true; done"),
            Does.Contain("no").And.Not.Contain("yes"));
        Assert.That(AskForTunnel(thief, "m2"), Is.EqualTo("101"));
        Assert.That(AskForTunnel(thief, "m3"), Is.EqualTo("403"));
    }

    private static void RequireShutOut(PageMachine thief)
    {
        Assert.That(thief.Try($"{AsNode} get --raw /version").Errors, Does.Contain("You must be logged in"));
        Assert.That(
            thief.Run($"for token in $(cat stolen/tokens); do {AsPod} $token get --raw /version 2>&1 || true; done"),
            Does.Contain("You must be logged in").And.Not.Contain("gitVersion"));
        Assert.That(AskForTunnel(thief, "m2"), Is.EqualTo("401"));
    }
}
