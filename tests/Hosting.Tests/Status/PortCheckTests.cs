using System.Net;
using System.Net.Sockets;
using Keelson.Machines.Checks;
using Keelson.NodeAgent.Checks;

namespace Keelson.Hosting.Tests.Status;

/// <summary>Goal: connections to other machines' ports blame a machine only with evidence.</summary>
internal sealed class PortCheckTests : HostFixture
{
    private static readonly Dictionary<string, IPAddress> Nodes = Enumerable.Range(1, 3)
        .ToDictionary(static each => $"m{each}", static each => IPAddress.Parse($"10.0.0.{each}"));

    [TestCase("123", "Passed Passed Passed")]
    [TestCase("13", "Passed Failed Passed")]
    [TestCase("23", "Failed Passed Passed")]
    [TestCase("1", "Passed Skipped Skipped", Description = "a firewall closes the ports between the machines")]
    [TestCase("13 12", "Passed Passed Passed", Description = "a backend has just ended")]
    [TestCase("13 -", "Passed Skipped Passed", Description = "the Service is deleted meanwhile")]
    public async Task NodePort_Fails_OnlyWhileItIsOpenOnAnotherNode(string accepting, string outcomes)
    {
        string[] tries = accepting.Split(' ');
        int knocks = 0;
        Task<Knock> KnockAsync(IPEndPoint target) => Task.FromResult(
            tries[Math.Min(knocks++ / Nodes.Count, tries.Length - 1)].Contains($"{target.Address}"[^1])
                ? new Knock(SocketError.Success, "")
                : new Knock(SocketError.TimedOut, "no response"));

        Task<Dictionary<string, CheckResult>> round = new NodePortRound(KnockAsync, Clock).RunAsync(Nodes, 30080, "m1");
        await AdvanceUntilAsync(TimeSpan.FromSeconds(1), () => round.IsCompleted);

        Assert.That(string.Join(' ', (await round).Values.Select(static each => each.Outcome)), Is.EqualTo(outcomes));
    }

    [Test]
    public async Task SilentMachine_IsToldApart_ByWhatItsPortDoes()
    {
        using var server = new TcpListener(IPAddress.Loopback, 0);
        server.Start();
        var port = (IPEndPoint)server.LocalEndpoint;

        Task<SilentMachine> running = SilentMachine.ExamineAsync("n1", port, Clock);
        (await server.AcceptSocketAsync()).Dispose();
        Assert.That((await running).Behaviour, Is.EqualTo(PortBehaviour.Reacts));

        Task<SilentMachine> hanging = SilentMachine.ExamineAsync("n1", port, Clock);
        using Socket unread = await server.AcceptSocketAsync();
        Assert.That(await unread.ReceiveAsync(new byte[1]), Is.Zero, "it has connected");
        await AdvanceUntilAsync(TimeSpan.FromSeconds(1), () => hanging.IsCompleted);
        Assert.That((await hanging).Behaviour, Is.EqualTo(PortBehaviour.Hangs));

        using var closed = new Socket(SocketType.Stream, ProtocolType.Tcp);
        closed.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        port.Port = ((IPEndPoint)closed.LocalEndPoint!).Port;
        Assert.That((await SilentMachine.ExamineAsync("n1", port, Clock)).Behaviour, Is.EqualTo(PortBehaviour.Refuses));
    }
}
