using System.Diagnostics;
using Google.Protobuf;
using Keelson.Etcd;
using Keelson.Etcd.Client;
using Keelson.Remote;
using Keelson.Rpc;
using Keelson.Wire;
using static Keelson.StoreServer.Tests.Repairs.DiskCluster;

namespace Keelson.StoreServer.Tests.Repairs;

/// <summary>Disks that stall or are slow, and fail no call.</summary>
[Category("Long")]
[Parallelizable(ParallelScope.Children)]
internal sealed class GrayFailureTests
{
    [Test]
    public async Task Member_WhoseDiskStalls_EndsItsWatches_AndResumes([Values] bool isLeader)
    {
        await using DiskCluster cluster = await StartAsync();
        DiskMember sick = await cluster.FindAsync(isLeader);
        using EtcdChannel channel = ChannelTo(sick);
        await using ByteStream watch = channel.OpenStream("/etcdserverpb.Watch/Watch", Patient);
        var request = new WatchRequest { CreateRequest = new() { Key = ByteString.CopyFromUtf8("silent") } };
        request.WriteTo(watch.Begin());
        await watch.SendAsync();
        await watch.ReadAsync();

        sick.Disk.Stalls = true;
        Assert.That(await cluster.Other(sick).PutAsync("during", "the stall"), Is.EqualTo(RpcStatus.OK));

        Assert.That(await watch.ReadAsync(), Is.Null);
        Assert.That(watch.Status?.Code, Is.EqualTo(StatusCode.Unavailable));
        Assert.That(await sick.PageAsync("/readyz"), Does.StartWith("503").And.Contain("disk does not respond"));
        Assert.That(await sick.PageAsync("/livez"), Does.StartWith("200"));

        sick.Disk.Stalls = false;
        await sick.Log.WaitForAsync("the disk responds again");
        await sick.ExpectAsync("during", "the stall");
        Assert.That(await sick.PageAsync("/readyz"), Does.StartWith("200"));
    }

    [Test]
    public async Task Lease_RenewedAtAStalledMember_Survives_AndExpiresLater([Values(1, 3)] int size)
    {
        const int Seconds = 10;
        await using DiskCluster cluster = await StartAsync(size);
        DiskMember sick = await cluster.FindAsync(isLeader: size == 1);
        using EtcdChannel channel = ChannelTo(sick);
        await using ByteStream renewals = channel.OpenStream("/etcdserverpb.Lease/LeaseKeepAlive", Patient);
        await channel.CallAsync(
            "/etcdserverpb.Lease/LeaseGrant", new LeaseGrantRequest { ID = 1, TTL = Seconds },
            LeaseGrantResponse.Parser, Patient);
        async Task<long> RenewAsync()
        {
            new LeaseKeepAliveRequest { ID = 1 }.WriteTo(renewals.Begin());
            await renewals.SendAsync();
            return await renewals.ReadAsync() is { } bytes
                ? LeaseKeepAliveResponse.Parser.ParseFrom(bytes.Span).TTL
                : 0;
        }

        sick.Disk.Stalls = true;
        for (var stall = Stopwatch.StartNew(); stall.Elapsed.TotalSeconds < Seconds + 2; await Task.Delay(200))
        {
            Assert.That(await RenewAsync(), Is.InRange(1, Seconds));
        }

        sick.Disk.Stalls = false;
        await cluster.ExpectWholeAsync();
        Assert.That(await RenewAsync(), Is.Positive);
        await TestWait.UntilAsync(() => sick.Node.Engine.ListLeases().Count == 0, "the end of the lease");
    }

    [Test]
    public async Task Lease_RenewedAtAFollowerThatWaitsForACheckpoint_IsRenewedByTheLeader()
    {
        await using DiskCluster cluster = await StartAsync();
        DiskMember sick = await cluster.FindAsync(isLeader: false);
        // One changed leaf is too much for this member.
        await sick.RestartAsync(() => sick.Options = sick.Options with
        {
            Engine = new Store.StoreOptions { TreeCacheBytesMax = 1 },
            Tuning = new Store.EngineTuning { LeafBytesDueMin = 1 },
        });
        await using var store = new RemoteStore(new RemoteStoreOptions { Endpoints = [new(sick.Node.Addresses[0])] });
        Store.LeaseGrant lease = await store.GrantLeaseAsync(TimeSpan.FromMinutes(1));
        // The client's first renewal also reads the lease, which would wait.
        await store.KeepLeaseAliveAsync(lease.Id);

        sick.Disk.HoldsMaintenance = true;
        await TestWait.UntilAsync(() => sick.Disk.HasHeldMaintenance, "maintenance that stands still");
        await cluster.Other(sick).PutAsync(Key, "changes a leaf");
        await cluster.Other(sick).PutAsync(Key, "waits");
        await TestWait.UntilAsync(() => sick.Node.Engine.Apply.WaitsForCheckpoint, "a batch that waits");

        Assert.That(await store.KeepLeaseAliveAsync(lease.Id), Is.True);
    }

    [Test]
    public async Task RemoteStore_AtAStalledLeader_TakesNoShortRenewalForAFullOne()
    {
        await using DiskCluster cluster = await StartAsync(1);
        DiskMember sick = await cluster.FindAsync(isLeader: true);
        await using var store = new RemoteStore(new RemoteStoreOptions { Endpoints = [new(sick.Node.Addresses[0])] });
        Store.LeaseGrant lease = await store.GrantLeaseAsync(TimeSpan.FromMinutes(1));
        Assert.That(await store.KeepLeaseAliveAsync(lease.Id), Is.True);

        sick.Disk.Stalls = true;
        Task<bool> renewing = store.KeepLeaseAliveAsync(lease.Id).AsTask();
        await Task.WhenAny(renewing);
        sick.Disk.Stalls = false;

        Assert.That((renewing.Exception?.InnerException as Store.StoreException)?.IsTransient, Is.True);
    }

    [Test]
    public async Task Leader_WithASlowDisk_HandsOver()
    {
        await using DiskCluster cluster = await StartAsync();
        DiskMember slow = await cluster.FindAsync(isLeader: true);

        slow.Disk.WriteDelay = TimeSpan.FromMilliseconds(400);
        for (var time = Stopwatch.StartNew(); slow.IsLeader && time.Elapsed < TestWait.Limit; await Task.Delay(100))
        {
            Assert.That(await cluster.Other(slow).PutAsync("load", ""), Is.EqualTo(RpcStatus.OK));
        }

        Assert.That(slow.Log.Count("much slower than the others"), Is.EqualTo(1));
        Assert.That(await slow.PageAsync("/metrics"), Does.Contain("keelson_disk_slow 1\n"));
    }

    private static EtcdCallOptions Patient => new() { Timeout = TestWait.Limit };

    private static EtcdChannel ChannelTo(DiskMember member) =>
        new(new EtcdChannelOptions { Endpoints = [new Uri(member.Node.Addresses[0])] });
}
