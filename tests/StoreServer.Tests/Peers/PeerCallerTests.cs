using Keelson.Base.Identity;
using Keelson.Etcd;
using Keelson.Rpc;
using Keelson.StoreServer.Peers;

namespace Keelson.StoreServer.Tests.Peers;

/// <summary>Requests between members, and their refusal.</summary>
public sealed class PeerCallerTests
{
    private static readonly PeerRequest Question = new(PeerRequestKind.MemberList, new byte[] { 1, 2, 3 });

    [Test]
    public async Task Request_FromANonMember_IsAnswered()
    {
        await using PeerNode node = PeerNode.Start(1);
        var stranger = new PeerCaller(node.Options with { Cluster = default, Self = default });
        PeerResponse response = await stranger.CallAsync(default, node.Url, Question, CancellationToken.None);
        Assert.That(response.Status, Is.EqualTo(RpcStatus.OK));
        Assert.That(response.Index, Is.EqualTo(new LogIndex(7)));
        Assert.That(response.Message.ToArray(), Is.EqualTo(new byte[] { 1, 2, 3 }));
    }

    [Test]
    public async Task Request_Refused_ReturnsCodeAndText()
    {
        await using PeerNode node = PeerNode.Start(1);
        await using PeerNode other = PeerNode.Start(2);
        PeerResponse response = await new PeerCaller(other.Options).CallAsync(
            node.Id, node.Url, new PeerRequest(PeerRequestKind.MemberRemove, default), CancellationToken.None);
        Assert.That(response.Status, Is.EqualTo(EtcdErrors.NotLeader));
    }

    /// <summary>A request that did not reach its member had no effect and can be repeated.</summary>
    [Test]
    public async Task Request_MemberIsNotThere_ReportsThatItWasNotSent()
    {
        await using PeerNode node = PeerNode.Start(1);
        await using PeerNode other = PeerNode.Start(2);
        var caller = new PeerCaller(other.Options);
        await Assert.ThatAsync(
            () => caller.CallAsync(new MemberId(3), node.Url, Question, CancellationToken.None),
            Throws.InstanceOf<PeerUnreachableException>());
        await Assert.ThatAsync(
            () => caller.CallAsync(node.Id, PeerNode.UrlOf(1), Question, CancellationToken.None),
            Throws.InstanceOf<PeerUnreachableException>());
    }

    [Test]
    public async Task Member_ThatWasRemoved_IsInformed()
    {
        await using PeerNode node = PeerNode.Start(1);
        await using PeerNode removed = PeerNode.Start(2);
        removed.SetPeersTo(node);
        removed.Transport.Send(removed.Urgent(node, 1));
        await TestWait.UntilAsync(() => node.Messages.Count == 1, "the node received the message");
        node.RemovedMembers[removed.Id] = true;
        node.Listener.Disconnect(removed.Id);
        await TestWait.UntilAsync(() => removed.RemovalReporters.Contains(node.Id), "the removed member was told");
    }

    /// <summary>
    /// A member that lags learns in this way how to reach a member that was added after its last applied entry.
    /// </summary>
    [Test]
    public async Task Hello_HasTheAddressOfTheSender()
    {
        await using PeerNode node = PeerNode.Start(1);
        await using PeerNode other = PeerNode.Start(2, options => options with { Urls = "http://a:1,http://b:2" });
        other.SetPeersTo(node);
        await TestWait.UntilAsync(() => !node.Hellos.IsEmpty, "the node received a hello");
        Assert.That(node.Hellos.First().Urls, Is.EqualTo("http://a:1,http://b:2"));
    }

    [Test]
    public async Task Connection_TimePasses_ReportsItsDuration()
    {
        await using PeerNode node = PeerNode.Start(1);
        await using PeerNode other = PeerNode.Start(2);
        Assert.That(other.Transport.ConnectedTo(node.Id), Is.Null);
        other.SetPeersTo(node);
        await TestWait.UntilAsync(() => other.Transport.ConnectedTo(node.Id) > TimeSpan.Zero, "the peer is connected");
    }
}
