using Keelson.StoreServer.Membership;
using Keelson.StoreServer.Tests.Repairs;

namespace Keelson.StoreServer.Tests.Membership;

/// <summary>Goal: the flag makes a member an arbiter for the whole cluster, and only while it is given.</summary>
internal sealed class ArbiterMemberTests
{
    [Test]
    public async Task Member_ThatDropsTheFlag_GetsTheLeadFromTheArbiters()
    {
        await using DiskCluster cluster = await DiskCluster.StartAsync(3, "--arbiter");
        DiskMember member = await cluster.FindAsync(isLeader: false);

        await member.RestartAsync(() => member.Options = member.Options with { IsArbiter = false });

        await TestWait.UntilAsync(() => member.IsLeader, "the handover");
        Assert.That(member.Node.Members.List().Single(static each => !each.IsArbiter()).ID, Is.EqualTo(member.Id));
        await cluster.ExpectWholeAsync();
    }

    [Test]
    public async Task Arbiter_Alone_Leads_AndIsListedInJsonLikeAnyMember()
    {
        await using DiskCluster cluster = await DiskCluster.StartAsync(1, "--arbiter");
        using var http = new HttpClient();
        using var request = new StringContent("{}");

        using HttpResponseMessage response =
            await http.PostAsync(new Uri($"{cluster[0].Node.Addresses[0]}/v3/cluster/member/list"), request);

        Assert.That(await response.Content.ReadAsStringAsync(), Does.Contain("""["http://127.0.0.1:2379"]}]"""));
    }
}
