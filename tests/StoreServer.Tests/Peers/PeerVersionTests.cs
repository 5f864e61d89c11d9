using System.Net;
using System.Net.Sockets;
using Keelson.Base.Identity;
using Keelson.StoreServer.Options;
using Keelson.StoreServer.Peers;

namespace Keelson.StoreServer.Tests.Peers;

/// <summary>Goal: whoever runs two versions in one cluster reads in the log that the version is the reason.</summary>
public sealed class PeerVersionTests
{
    private const ushort Newer = PeerFrameLayout.ProtocolVersion + 1;

    private const string Retired =
        "runs a release older than 0.6.0, which cannot work with this one: either upgrade the cluster to 0.6.0 first, "
        + "or stop all machines and start them on the new release";

    private static readonly MemberId Other = new(7);

    [Test]
    public async Task Hello_OfANewerProtocol_IsRefusedAndLogged()
    {
        await using PeerNode node = PeerNode.Start(1);
        using RawPeer raw = await RawPeer.ConnectAsync(node);
        await raw.SendHelloAsync(RawPeer.HelloTo(node) with { Version = Newer });
        await node.Log.WaitForAsync("rejected a peer with another version of the protocol; replace the older program");
        Assert.That(node.Log.All, Has.Some.Contain("remotePeerVersion=2 localVersion=1"));
    }

    [Test]
    public async Task Connection_ToANewerProtocol_IsLogged()
    {
        await using PeerNode node = PeerNode.Start(1);
        using Socket listening = PeerSocket.Listen(PeerNode.UrlOf(0));
        node.Transport.SetPeers([new Peer(Other, [UrlOf(listening)])]);
        await RefuseAsync(listening);
        await node.Log.WaitForAsync("ignored by remote peer due to server version incompatibility");
        Assert.That(node.Log.All, Has.Some.Contain("remotePeerVersion=2 localVersion=1"));
    }

    /// <param name="bytesAfterUrls">Release 0.5.0 sent the ID of its directory there, and earlier ones nothing.</param>
    [Test]
    public async Task Hello_OfARetiredRelease_IsRefusedAndLogged([Values(0, 8)] int bytesAfterUrls)
    {
        await using PeerNode node = PeerNode.Start(1);
        using RawPeer raw = await RawPeer.ConnectAsync(node);
        byte[] hello = RawPeer.HelloTo(node).Encode()[..(PeerFrameLayout.HelloBytes + bytesAfterUrls)];
        await raw.SendAsync(PeerFrame.Encode(PeerFrameKind.Hello, hello));
        Assert.That((await raw.ReadAsync())?.Kind, Is.EqualTo(PeerFrameKind.Refusal));
        await node.Log.WaitForAsync($"rejected a peer that {Retired}");
    }

    [Test]
    public async Task Welcome_OfARetiredRelease_IsRefusedAndLogged()
    {
        await using PeerNode node = PeerNode.Start(1);
        using Socket listening = PeerSocket.Listen(PeerNode.UrlOf(0));
        node.Transport.SetPeers([new Peer(Other, [UrlOf(listening)])]);
        await WelcomeAsRetiredAsync(listening);
        await node.Log.WaitForAsync($"rejected a peer that {Retired}");
    }

    [Test]
    public async Task Message_OfANewerFormat_IsLoggedAsSuch()
    {
        await using PeerNode node = PeerNode.Start(1);
        using RawPeer raw = await RawPeer.ConnectAcceptedAsync(node);
        byte[] message = new byte[40];
        message[0] = 2;
        await raw.SendAsync(PeerFrame.Encode(PeerFrameKind.Message, message));
        await node.Log.WaitForAsync("reason=written by a newer Keelson");
    }

    [TestCase(false, "has version 2 of the protocol between members, and this one has 1: replace the older program")]
    [TestCase(true, Retired)]
    public async Task Join_ToAClusterOfAnotherProtocol_SaysWhy(bool isRetired, string reason)
    {
        using Socket listening = PeerSocket.Listen(PeerNode.UrlOf(0));
        string directory = Directory.CreateTempSubdirectory("keelson-node-").FullName;
        var options = new StoreServerOptions
        {
            Name = "late",
            DataDirectory = directory,
            InitialCluster = $"first={UrlOf(listening)},late=http://127.0.0.1:1",
            InitialClusterState = "existing",
            InitialAdvertisePeerUrls = [PeerNode.UrlOf(1)],
        };
        var log = new LogLines();
        Task refusing = isRetired ? WelcomeAsRetiredAsync(listening) : RefuseAsync(listening);
        Assert.That(await StoreNode.StartAsync(options, log), Is.Null);
        Assert.That(log.All, Has.Some.Contains("cannot start").And.Some.Contains(reason));
        Directory.Delete(directory, recursive: true);
        await refusing;
    }

    private static EndpointUrl UrlOf(Socket listening) => PeerNode.UrlOf(((IPEndPoint)listening.LocalEndPoint!).Port);

    /// <summary>Before 0.6.0, a welcome ended without the generation.</summary>
    private static async Task WelcomeAsRetiredAsync(Socket listening)
    {
        using RawPeer raw = await RawPeer.AcceptAsync(listening);
        await raw.ReadAsync();
        byte[] frame = new HelloResponse(1, PeerRefusal.None, new ClusterId(0xC1), Other).Encode();
        byte[] payload = frame[^(PeerFrameLayout.ReplyBytes + sizeof(ulong))..^sizeof(ulong)];
        await raw.SendAsync(PeerFrame.Encode(PeerFrameKind.Welcome, payload));
    }

    /// <summary>Answers one hello as a newer member does.</summary>
    private static async Task RefuseAsync(Socket listening)
    {
        using RawPeer raw = await RawPeer.AcceptAsync(listening);
        await raw.ReadAsync();
        await raw.SendAsync(new HelloResponse(Newer, PeerRefusal.Version, new ClusterId(0xC1), Other).Encode());
    }
}
