using System.Diagnostics;
using Keelson.Base.Identity;
using Keelson.Etcd;
using Keelson.Etcd.Client;
using Keelson.Rpc;
using Keelson.Simulation.Model;

namespace Keelson.Chaos.Clients;

/// <summary>Takes a lease for a key of its own, keeps it alive for a while, and lets it expire.</summary>
internal sealed class LeaseHolder(int number, IReadOnlyList<MemberCalls> members, Recorder recorder, int seed)
{
    public const string KeyPrefix = "lease/";

    private const int TtlSeconds = 3;
    private const int RenewalsMax = 5;
    private const long LeasesPerHolder = 1_000_000;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    private readonly Random _random = new(seed);

    public List<HeldLease> Leases { get; } = [];

    public async Task RunAsync(CancellationToken stopping)
    {
        for (int count = 1; !stopping.IsCancellationRequested; count++)
        {
            MemberCalls member = members[(number + count) % members.Count];
            if (await TakeAsync(member, new LeaseId((number * LeasesPerHolder) + count)) is { } lease)
            {
                Leases.Add(lease.Held);
                await RenewAsync(lease.Id, lease.Held, stopping);
            }

            await Task.Delay(Interval, stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private static EtcdClient ClientOf(MemberCalls member) =>
        new(member.Channel, EtcdCallOptions.None with { Timeout = Timeout });

    /// <summary>Null if there was no response.</summary>
    private async Task<(LeaseId Id, HeldLease Held)?> TakeAsync(MemberCalls member, LeaseId id)
    {
        long requestedAt = Stopwatch.GetTimestamp();
        RpcResult<LeaseReply> granted = await ClientOf(member).LeaseGrantAsync(id, TtlSeconds, CancellationToken.None);
        if (!granted.IsOK)
        {
            return null;
        }

        string key = $"{KeyPrefix}{id.Value}";
        Call put = recorder.Begin(number, new Operation.Put(key, key) { Lease = id.Value });
        OperationResult? result = await member.CallAsync(put.Request, Timeout);
        if (result is not null)
        {
            recorder.Complete(put, result);
        }

        return result?.Error == EtcdError.None
            ? (id, new HeldLease(key, TimeSpan.FromSeconds(granted.Value.TtlSeconds)) { RenewedAt = requestedAt })
            : null;
    }

    private async Task RenewAsync(LeaseId id, HeldLease lease, CancellationToken stopping)
    {
        for (int left = _random.Next(RenewalsMax); left > 0 && !stopping.IsCancellationRequested; left--)
        {
            await Task.Delay(Interval, stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            long requestedAt = Stopwatch.GetTimestamp();
            RpcResult<LeaseReply> renewed = await ClientOf(members[_random.Next(members.Count)])
                .LeaseKeepAliveAsync(id, CancellationToken.None);
            // A leader whose disk stalls responds with the time that is left, which promises nothing new.
            if (renewed.IsOK && renewed.Value.TtlSeconds >= lease.TimeToLive.TotalSeconds)
            {
                lease.RenewedAt = requestedAt;
            }
        }
    }
}
