using System.Net.WebSockets;
using System.Text;
using Keelson.NodeAgent.Runtime;

namespace Keelson.NodeAgent.Tests.Containers;

/// <summary>Goal: clients that speak WebSocket reach programs and ports through a real runtime.</summary>
public sealed partial class ContainerNodeTests
{
    private const string Version5 = "v5.channel.k8s.io";

    [Test]
    public async Task Version5_CarriesInputAndItsEnd_TerminalSizes_AndFailures()
    {
        await _cluster.RunAsync(Node, "radio", Container("sleep 100"));
        await _cluster.UntilAsync("radio", static pod => pod?.Status.Phase == "Running");
        string text = string.Concat(Enumerable.Range(0, 50_000).Select(static number => $"{number}\n"));
        string[] echoed = await TalkAsync(
            $"radio/exec?stdin=True&stdout=True&stderr=True&{Shell("cat; echo over >&2; exit 3")}",
            [0, .. Encoding.ASCII.GetBytes(text)],
            [255, 0]);
        Assert.That((echoed[1] == text, echoed[2]), Is.EqualTo((true, "over\n")));
        Assert.That(echoed[3], Does.Contain("NonZeroExitCode").And.Contain("\"3\""));

        string[] sized = await TalkAsync(
            "radio/exec?stdin=1&stdout=1&stderr=1&tty=1&"
                + Shell("until [ \"$(busybox stty size)\" = '20 90' ]; do sleep 0.1; done"),
            [4, .. "{\"Width\":90,\"Height\":20}\n"u8]);
        Assert.That(sized[3], Does.Contain("Success"));

        string[] failed = await TalkAsync("radio/exec?stdout=true&command=/no/such");
        Assert.That(failed[3], Does.Contain("Internal error occurred: Internal error occurred: error executing"));
    }

    [Test]
    public async Task Attach_ToAProgramThatEndsAtOnce_IsRefused_SoThatClientsReadTheLog()
    {
        Pod flare = await _cluster.RunAsync(Node, "flare", Container("echo hi; sleep 0.4", "", "Never"));
        await _cluster.UntilAsync("flare", static pod => pod?.Status.Phase is "Running" or "Succeeded");
        string[] channels = await TalkAsync("flare/attach?stdout=true");
        DateTimeOffset answeredAt = DateTimeOffset.UtcNow;
        if (!channels[3].Contains("unable to upgrade connection: container not found", StringComparison.Ordinal))
        {
            // On a busy machine the runtime still lists it as running when the node has waited its second.
            RuntimePod known = await RuntimePod.ReadAsync(_runtime, flare.Metadata.Uid, default);
            TimeSpan age = answeredAt - known.Latest("main")!.StartedAt!.Value;
            Assert.That(age, Is.GreaterThanOrEqualTo(TimeSpan.FromSeconds(1)), channels[3]);
        }
    }

    [Test]
    public async Task PortForward_InChannels_BeginsWithThePortOfTheQuery()
    {
        await _cluster.RunAsync(Node, "hatch", Container("sleep 100"));
        await _cluster.UntilAsync("hatch", static pod => pod?.Status.Phase == "Running");
        using ClientWebSocket socket = await _cluster.OpenAsync("hatch/portforward?ports=258", "v4.channel.k8s.io");
        byte[] first = new byte[3];
        await socket.ReceiveAsync(first.AsMemory(), CancellationToken.None);
        Assert.That(first, Is.EqualTo(new byte[] { 0, 2, 1 }));
    }

    private static string Shell(string script) => $"command=sh&command=-c&command={Uri.EscapeDataString(script)}";

    /// <returns>All that came, by channel.</returns>
    private async Task<string[]> TalkAsync(string path, params byte[][] messages)
    {
        using var late = new CancellationTokenSource(TimeSpan.FromSeconds(60));
        using ClientWebSocket socket = await _cluster.OpenAsync(path, Version5);
        Task<string[]> reading = ReadChannelsAsync(socket, late.Token);
        foreach (byte[] message in messages)
        {
            await socket.SendAsync(message, WebSocketMessageType.Binary, endOfMessage: true, late.Token);
        }

        return await reading;
    }

    private static async Task<string[]> ReadChannelsAsync(WebSocket socket, CancellationToken cancellation)
    {
        string[] channels = ["", "", "", ""];
        byte[] block = new byte[64 * 1024];
        while (await socket.ReceiveAsync(block.AsMemory(), cancellation) is { Count: > 0 } read)
        {
            channels[block[0]] += Encoding.ASCII.GetString(block, 1, read.Count - 1);
        }

        return channels;
    }
}
