using System.Text.RegularExpressions;
using Keelson.Compatibility.Processes;

namespace Keelson.Compatibility.Manual;

/// <summary>
/// Goal: however a cluster is broken, <c>keelson status</c> fails and names the machine and the cause. It passes again
/// after the repair.
/// </summary>
[Category("Slow")]
internal sealed partial class BrokenClusterTests : PageFixture
{
    /// <summary>The switch between the machines.</summary>
    private const string Lan = "lan";

    /// <summary>Says of every name that it does not exist.</summary>
    private const string Resolver = """
        import socket
        server = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
        server.bind(("10.0.0.1", 53))
        print("listening", flush=True)
        while True:
            query, client = server.recvfrom(512)
            server.sendto(query[:2] + b"\x81\x83\0\1" + bytes(6) + query[12:query.index(0, 12) + 5], client)
        """;

    private Dictionary<string, PageMachine> _machines = null!;

    private PageMachine Master => _machines["m1"];

    [Test]
    public void Status_NamesMachineAndCause([Values("firewalls", "paths", "nodes", "objects")] string group)
    {
        StartCluster();
        List<string> missed = [];
        foreach (Way way in Ways[group])
        {
            Run(way.Place, way.Damage);
            ProcessResult status = Master.Try("keelson status");
            bool namesCause = way.Cause.Length == 0 || Regex.IsMatch(status.Output, $"cause +{way.Cause}");
            if (status.ExitCode != 1 || !Regex.IsMatch(status.Output, way.Line) || !namesCause)
            {
                string[] problems = [.. status.Output.Split('\n').Where(static line => Problem().IsMatch(line))];
                missed.Add($"{way}:\n{string.Join('\n', problems)}");
                TestContext.Out.WriteLine(missed[^1]);
            }

            Run(way.Restarts ?? way.Place, way.Restarts is null ? way.Repair : "systemctl restart keelson");
            Master.Await("keelson status");
        }

        Assert.That(missed, Is.Empty);
        Master.Run("! kubectl get services,endpointslices,pods -A | grep keelson-check");
    }

    [GeneratedRegex("keelson setup join .*")]
    private static partial Regex JoinLine();

    [GeneratedRegex(@"^(FAULT|WARN|\?) ")]
    private static partial Regex Problem();

    private void Run(string place, string script)
    {
        if (place == Lan)
        {
            Switch.Execute("sh", ["-ec", script]);
        }
        else
        {
            _machines[place].Run(script);
        }
    }

    /// <summary>Each node has a web server with a Service. All machines have those of m3 in files.</summary>
    private void StartCluster()
    {
        _machines = new() { ["m1"] = BootForSetup(), ["m2"] = BootForSetup(), ["m3"] = BootForSetup() };
        Master.Write("resolver.py", Resolver);
        Master.Start($"{PeerPrograms.Python} resolver.py", "listening");
        _machines["m2"].Run("rm -f /etc/resolv.conf", "echo nameserver 10.0.0.1 >/etc/resolv.conf");
        string join = JoinLine().Match(Master.Run("keelson setup")).Value;
        Master.Await("kubectl get serviceaccount default");
        foreach (string node in (string[])["m2", "m3"])
        {
            _machines[node].Run(join);
            Master.Run(
                Apply($"{{apiVersion: v1, kind: Pod, metadata: {{name: web-{node}, labels: {{app: web-{node}}}}}, "
                    + $"spec: {{nodeName: {node}, terminationGracePeriodSeconds: 0, "
                    + "containers: [{name: web, image: 'localhost/shell:1', command: [httpd, -f, -p, '8080']}]}}"),
                $"kubectl expose pod web-{node} --type NodePort --port 80 --target-port 8080",
                $"kubectl wait pod web-{node} --for condition=Ready --timeout 100s");
        }

        string pod = Master.Run("kubectl get pod web-m3 -o jsonpath={.status.podIP}");
        string service = Master.Run("kubectl get service web-m3 -o jsonpath={.spec.clusterIP}");
        foreach (PageMachine machine in _machines.Values)
        {
            machine.Write("pod-m3", pod);
            machine.Write("web-m3", service);
        }

        Master.Await("keelson status");
    }
}
