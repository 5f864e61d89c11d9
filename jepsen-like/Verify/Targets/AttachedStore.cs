using System.Net;
using System.Net.Security;
using Keelson.Bench.Load.Driving;
using Keelson.Bench.Load.Reports;
using Keelson.Bench.Load.Servers;
using Keelson.Bench.Load.Transport;
using Keelson.Bench.Load.Workloads;
using Keelson.Chaos.Clients;
using Keelson.Chaos.Faults;
using Keelson.Chaos.Reporting;
using Keelson.Rpc;
using Keelson.Simulation.Model;

namespace Keelson.Chaos.Targets;

/// <summary>A running store. Only the named endpoints are called, and only about the run's keys and leases.</summary>
internal sealed class AttachedStore(IReadOnlyList<Uri> urls, StoreAccess access) : IAttachedTarget
{
    private const int ChaosMebibytes = 64;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(4);
    private static readonly Operation.Range Page = new("", KeyInterval.ToEnd) { Limit = 500 };

    private readonly MemberCalls[] _members = [.. urls.Select(url => new MemberCalls(url.Authority, url, access))];
    private readonly OwnLeases _leases = new();
    private readonly HashSet<MemberCalls> _emptied = [];
    private readonly HashSet<(MemberCalls Member, long Lease)> _revoked = [];
    private bool _ownsPrefix;
    private bool _isFilled;

    public string Name => urls[0].Authority;

    public IReadOnlyList<string> Members => [.. _members.Select(static member => member.Name)];

    public int DefaultKeys => 10_000;

    public WriteBudget? Budget { get; set; }

    public async Task OpenAsync(RunRecord run, CancellationToken stopping)
    {
        HashSet<ulong> clusters = [];
        foreach (MemberCalls member in _members)
        {
            stopping.ThrowIfCancellationRequested();
            await member.RequireSignInAsync();
            if (member.Require(await member.InsistAsync(Page, Timeout)).KeyValues.Count > 0)
            {
                throw new IOException($"expected no keys under the new prefix {access.Prefix}, but {Name} has some");
            }

            run.Servers.Add(new ServerRecord(member.Name, await member.FindVersionAsync()));
            if (await member.FindClusterAsync() is { } cluster && clusters.Add(cluster) && clusters.Count > 1)
            {
                throw new IOException($"expected the members of one cluster, but {member.Name} is in another");
            }

            RequireRoom(member);
        }

        // A user who may only read is refused here, and has nothing to clean up.
        _ownsPrefix = true;
        run.Note($"The run's keys are under {access.Prefix}");
        RpcResult<OperationResult> first =
            await _members[0].InsistAsync(Traffic.Create(Traffic.TrialKey, Traffic.TrialKey), Timeout);
        _ownsPrefix = first.Status.Code != StatusCode.PermissionDenied;
        Operation removal = Traffic.DeleteAt(Traffic.TrialKey, _members[0].Require(first).Revision);
        _members[0].Require(await _members[0].InsistAsync(removal, Timeout));
    }

    public Leftovers? FindLeftovers() => !_ownsPrefix ? null : new(
        $"the keys under {access.Prefix}",
        _ => RemoveEverywhereAsync(),
        "Its keys and leases were removed. Their revisions stay until the store is next compacted.",
        $"Remove them with: etcdctl del --prefix '{access.Prefix}'. Up to {_leases.Open.Count} leases are left, and "
        + "expire within an hour");

    public void Disconnect() => Array.ForEach(_members, static member => member.Dispose());

    public Task<bool> ServesAsync(int member) => _members[member].ServesAsync();

    public Task<int?> FindLeaderAsync() => MemberCalls.FindLeaderAsync(_members);

    public IEnumerable<FaultRecipe> ListFaults(ChaosOptions options, RunClock clock) =>
        options.Commands.Select(fault => fault.RecipeFor(urls));

    public IChaosWorkload CreateWorkload(ChaosOptions options, RunClock clock, Stretch stretch) =>
        new StoreWorkload(options, _members, _leases, clock, stretch);

    public async Task<Measurement> MeasureAsync(WorkloadPlan plan, SessionOptions options)
    {
        await _members[0].RequireSignInAsync();
        Dictionary<IPEndPoint, MemberCalls> members = [];
        foreach (MemberCalls member in _members)
        {
            IPAddress[] addresses = await Dns.GetHostAddressesAsync(member.Url.IdnHost);
            members[new IPEndPoint(addresses.MinBy(static each => each.AddressFamily)!, member.Url.Port)] = member;
        }

        Target target = new(Name, [.. members.Keys], [.. members.Keys.Select(static at => new TargetMember(at, 0))])
        {
            Credentials = new Credentials(access.Tls is null ? null : TlsOf, _members[0].Token),
            Budget = Budget,
            Scrape = at => members[at].Scrape(),
        };
        plan = plan with { Prefix = access.Prefix, FirstLease = _leases.Take(plan.NeedsLeases ? plan.Shape.Slots : 0) };
        if (!_isFilled || plan.NeedsLeases)
        {
            Session.Prepare(target, plan);
            _isFilled = true;
        }

        return Session.Measure(target, plan.Make(), options with { IsPunctual = true });

        SslClientAuthenticationOptions TlsOf(IPEndPoint member)
        {
            SslClientAuthenticationOptions tls = access.Tls();
            tls.TargetHost = members[member].Url.IdnHost;
            return tls;
        }
    }

    /// <summary>Pages are not full, so a store grows by more than what is written to it.</summary>
    private void RequireRoom(MemberCalls member)
    {
        string metrics = member.Scrape();
        double? quota = CounterSample.ParseMetric(metrics, "etcd_server_quota_backend_bytes");
        double? room = quota - CounterSample.ParseMetric(metrics, "etcd_mvcc_db_total_size_in_bytes");
        if (quota > 0 && room < 3 * Budget?.Bytes)
        {
            throw new IOException(
                $"{member.Name} is {room / (1 << 20):N0} MiB from its quota: lower --write-mib to a third of that");
        }

        if (quota > 0 && Budget is null && room < ChaosMebibytes << 20)
        {
            throw new IOException($"{member.Name} is {room / (1 << 20):N0} MiB from its quota, and the run needs "
                + $"{ChaosMebibytes}: compact and defragment it, or raise the quota");
        }
    }

    /// <summary>Endpoints with one cluster ID may still be separate stores, so none can speak for another.</summary>
    private async Task<bool> RemoveEverywhereAsync()
    {
        List<string> failures = [];
        foreach (MemberCalls member in _members.Except(_emptied).ToArray())
        {
            try
            {
                await RemoveAsync(member);
                _emptied.Add(member);
            }
            catch (IOException failure)
            {
                failures.Add(failure.Message);
            }
        }

        if (failures.Count > 0)
        {
            throw new IOException(string.Join("; ", failures));
        }

        return true;
    }

    /// <exception cref="IOException">Something may be left.</exception>
    private async Task RemoveAsync(MemberCalls member)
    {
        // A store with only the calls of Kubernetes refuses this, and then gets one for each key.
        await member.CallAsync(new Operation.DeleteRange("", KeyInterval.ToEnd), Timeout);
        for (string passed = ""; (await member.RequireAsync(Page, Timeout)).KeyValues is [var next, ..] page
            && string.CompareOrdinal(next.Key, passed) > 0; passed = next.Key)
        {
            await Parallel.ForEachAsync(page, async (left, _) =>
                await member.RequireAsync(Traffic.DeleteAt(left.Key, left.ModRevision), Timeout));
        }

        foreach (long lease in _leases.Open.Where(lease => !_revoked.Contains((member, lease))))
        {
            RpcResult<OperationResult> revoked = await member.CallAsync(new Operation.LeaseRevoke(lease), Timeout);
            if (!revoked.IsOK && !MemberCalls.IsRefusal(revoked.Status))
            {
                throw new IOException($"{member.Name}: {revoked.Status.Message}");
            }

            _revoked.Add((member, lease));
        }

        if ((await member.RequireAsync(Page, Timeout)).KeyValues.Count > 0)
        {
            throw new IOException($"{member.Name} still has keys after their deletion");
        }
    }
}
