using System.Net;
using System.Net.Sockets;
using Keelson.Compatibility.Processes;

namespace Keelson.Compatibility.Kubectl;

/// <summary>
/// Goal: the local cloud describes nodes by its file, and its load balancer carries connections to them.
/// </summary>
public sealed class LocalCloudTests
{
    private const string Zone = @"jsonpath={.metadata.labels.topology\.kubernetes\.io/zone}";

    private string _file = null!;

    [SetUp]
    public void CreateFile() => _file = Path.GetTempFileName();

    [TearDown]
    public void DeleteFile() => File.Delete(_file);

    [Test]
    public async Task Node_GetsItsZoneAndAddress_AndTheConnectionsOfALoadBalancer()
    {
        await File.WriteAllTextAsync(_file, """
            {"balancerAddress":"127.0.38.1", // No other test listens at these addresses.
             "machines":{"pier":{"zone":"north-1","internalIP":"127.0.38.2"}}}
            """);
        using var server = ApiServerProcess.StartWithNodes("--simulated-nodes", "0", "--cloud-config", _file);
        using var nodePort = new TcpListener(IPAddress.Parse("127.0.38.2"), 31038);
        nodePort.Start();
        string objects = Path.Combine(Path.GetDirectoryName(server.AdminKubeconfig)!, "objects.yaml");
        await File.WriteAllTextAsync(objects, """
            ---
            {apiVersion: v1, kind: Node, metadata: {name: pier},
             spec: {taints: [{key: node.cloudprovider.kubernetes.io/uninitialized, effect: NoSchedule}]}}
            """);
        server.Kubectl("create", "-f", objects);
        server.Kubectl("wait", "node/pier", $"--for={Zone}=north-1");
        server.Kubectl("create", "service", "loadbalancer", "web", "--tcp=21038:80");
        server.Kubectl("wait", "service/web", "--for=jsonpath={.status.loadBalancer.ingress[0].ip}=127.0.38.1");
        server.Kubectl("patch", "service", "web", "-p", """{"spec":{"ports":[{"port":21038,"nodePort":31038}]}}""");

        using var timeout = new CancellationTokenSource(TimeSpan.FromSeconds(30));
        while (!nodePort.Pending())
        {
            using var client = new TcpClient();
            await client.ConnectAsync("127.0.38.1", 21038, timeout.Token);
            await Task.Delay(20, timeout.Token);
        }

        server.Kubectl("delete", "service", "web");
        using var late = new TcpClient();
        Assert.That(() => late.Connect("127.0.38.1", 21038), Throws.InstanceOf<SocketException>());
    }

    [TestCase("machines: []", "a list of machines in JSON")]
    [TestCase("{}", "\"machines\" is missing")]
    [TestCase("""{"machines":{"a":{"zones":"b"}}}""", "\"zones\" is not known; there are region, zone")]
    [TestCase("""{"machines":{"a":{"zone":"b c"}}}""", "the zone \"b c\" of a cannot be the value of a label")]
    [TestCase("""{"machines":{},"balancerAddress":"12"}""", "\"12\" is not an address")]
    public void File_WithAMistake_IsRefusedAtTheStart(string content, string error)
    {
        File.WriteAllText(_file, content);
        using var command = RunningCommand.Start(PeerPrograms.Keelson(["controllers", "--cloud-config", _file]));
        Assert.That(command.WaitForEnd().Errors, Does.Contain(error));
    }
}
