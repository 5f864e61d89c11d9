using Google.Protobuf;
using Keelson.Etcd;
using Keelson.Etcd.Client;
using Keelson.Rpc;
using Keelson.Store;
using Keelson.Wire;
using static Keelson.StoreServer.Tests.Repairs.DiskCluster;

namespace Keelson.StoreServer.Tests.Repairs;

/// <summary>Goal: writes go on while a majority has room, and nothing outlasts the lack of it.</summary>
[Category("Long")]
[Parallelizable(ParallelScope.Children)]
internal sealed class FullDiskTests
{
    private const int WithinReserve = 100;

    private static EtcdCallOptions Patient => new() { Timeout = TestWait.Limit };

    [Test]
    public async Task Member_WithALowDisk_DoesNotLead_AndTakesWrites([Values] bool isLeader)
    {
        await using DiskCluster cluster = await StartAsync();
        DiskMember low = await cluster.FindAsync(isLeader);

        low.Disk.FreeMebibytes = WithinReserve;
        await ExpectReportsAsync(cluster, 1);
        await TestWait.UntilAsync(() => !low.IsLeader, "a handover");
        await cluster.ExpectWholeAsync();
        Assert.That(await low.PageAsync("/metrics"), Does.Contain("keelson_disk_full 1\n"));
        Assert.That(await ErrorsOfAsync(low), Does.Contain("disk:LOW"));
        Assert.That(await ErrorsOfAsync(cluster.Other(low)), Is.Empty);

        await low.RestartAsync(static () => { });
        await cluster.ExpectWholeAsync();
        // This is how a program with Keelson.Cluster writes.
        await new KeyValueStore(low.Folder, new StoreOptions(), low.Node).PutAsync("in", "process");
    }

    [Test]
    public async Task Member_WhoseLogIsFull_SendsClientsAway_AndResumes([Values] bool isLeader)
    {
        await using DiskCluster cluster = await StartAsync();
        DiskMember full = await cluster.FindAsync(isLeader);
        using EtcdChannel channel = ChannelTo(full);
        await channel.CallAsync(
            "/etcdserverpb.Lease/LeaseGrant", new LeaseGrantRequest { ID = 1, TTL = 600 },
            LeaseGrantResponse.Parser, Patient);
        await using ByteStream watch = channel.OpenStream("/etcdserverpb.Watch/Watch", Patient);
        new WatchRequest { CreateRequest = new() { Key = ByteString.CopyFromUtf8("silent") } }.WriteTo(watch.Begin());
        await watch.SendAsync();
        await watch.ReadAsync();

        full.Disk.FreeMebibytes = 0;
        for (int count = 0; count < 40; count++)
        {
            Assert.That(await cluster.Other(full).PutAsync("large", new('x', 100_000)), Is.EqualTo(RpcStatus.OK));
        }

        Assert.That(await watch.ReadAsync(), Is.Null);
        Assert.That(watch.Status?.Code, Is.EqualTo(StatusCode.Unavailable));
        Assert.That(await full.PageAsync("/readyz"), Does.StartWith("503").And.Contain("disk is full"));
        Assert.That(await full.PageAsync("/livez"), Does.StartWith("200"));
        Assert.That(await cluster.Other(full).PutAsync("while", "full"), Is.EqualTo(RpcStatus.OK));
        await ExpectRenewalsAsync(channel);

        full.Disk.FreeMebibytes = null;
        await full.Log.WaitForAsync("the disk has room again");
        await full.ExpectAsync("while", "full");
        await cluster.ExpectWholeAsync();
        Assert.That(await full.PageAsync("/readyz"), Does.StartWith("200"));
    }

    [TestCase(1, 1)]
    [TestCase(3, 2)]
    public async Task Majority_WithLowDisks_OnlyDeletes_UntilOneHasRoom(int size, int low)
    {
        await using DiskCluster cluster = await StartAsync(size);
        Array.ForEach(cluster.Members[..low], static member => member.Disk.FreeMebibytes = WithinReserve);
        await ExpectReportsAsync(cluster, low);
        foreach (DiskMember member in cluster.Members)
        {
            Assert.That(await member.PutAsync("more", ""), Is.EqualTo(EtcdErrors.NoSpace));
            Assert.That(await member.PageAsync("/health"), Does.Contain("ALARM NOSPACE"));
        }

        using EtcdChannel channel = ChannelTo(cluster[0]);
        Assert.That(await ListAlarmsAsync(channel), Is.EqualTo([AlarmType.Nospace]));
        await channel.CallAsync(
            "/etcdserverpb.KV/DeleteRange", new DeleteRangeRequest { Key = ByteString.CopyFromUtf8("later") },
            DeleteRangeResponse.Parser, Patient);
        await cluster[0].ExpectAsync("later", "");

        cluster[0].Disk.FreeMebibytes = null;
        await ExpectReportsAsync(cluster, low - 1);
        await cluster.ExpectWholeAsync();
        Assert.That(await cluster[0].PageAsync("/health"), Does.StartWith("200"));
        Assert.That(await ListAlarmsAsync(channel), Is.Empty);
    }

    [Test]
    public async Task SingleMember_GivenRoomWhileDown_TakesTheFirstWrite()
    {
        await using DiskCluster cluster = await StartAsync(1);
        cluster[0].Disk.FreeMebibytes = WithinReserve;
        await ExpectReportsAsync(cluster, 1);

        await cluster[0].RestartAsync(() => cluster[0].Disk.FreeMebibytes = null);

        await cluster.ExpectWholeAsync();
    }

    private static async Task<AlarmType[]> ListAlarmsAsync(EtcdChannel channel)
    {
        RpcResult<AlarmResponse> list = await channel.CallAsync(
            "/etcdserverpb.Maintenance/Alarm", new AlarmRequest(), AlarmResponse.Parser, Patient);
        return [.. list.Value!.Alarms.Select(static each => each.Alarm)];
    }

    /// <summary>The first one waits for the log, and later ones are refused by it.</summary>
    private static async Task ExpectRenewalsAsync(EtcdChannel channel)
    {
        await using ByteStream renewals = channel.OpenStream("/etcdserverpb.Lease/LeaseKeepAlive", Patient);
        for (int count = 0; count < 3; count++)
        {
            new LeaseKeepAliveRequest { ID = 1 }.WriteTo(renewals.Begin());
            await renewals.SendAsync();
            ReadOnlyMemory<byte> response = await renewals.ReadAsync() ?? default;
            Assert.That(LeaseKeepAliveResponse.Parser.ParseFrom(response.Span).TTL, Is.Positive, $"{renewals.Status}");
        }
    }

    /// <summary>Waits for the roster that admits writes, which follows the applied state a moment later.</summary>
    private static Task ExpectReportsAsync(DiskCluster cluster, int count) => TestWait.UntilAsync(
        () => cluster.Members.All(member => member.Node.Roster.LowDisks.Count == count), $"{count} low disks");

    private static async Task<string> ErrorsOfAsync(DiskMember member)
    {
        using EtcdChannel channel = ChannelTo(member);
        RpcResult<StatusResponse> status = await channel.CallAsync(
            "/etcdserverpb.Maintenance/Status", new StatusRequest(), StatusResponse.Parser, Patient);
        return string.Concat(status.Value!.Errors);
    }

    private static EtcdChannel ChannelTo(DiskMember member) =>
        new(new EtcdChannelOptions { Endpoints = [new Uri(member.Node.Addresses[0])] });
}
