using System.Diagnostics;
using System.Text;
using Keelson.Bench.Scale.Clients;
using Keelson.Bench.Scale.Wire;
using Keelson.Objects;
using Keelson.Objects.CoordinationV1;
using Keelson.Objects.CoreV1;

namespace Keelson.Bench.Scale.Nodes;

/// <summary>Registers a node, renews its lease, and reports its status when that is due or was overwritten.</summary>
internal sealed class Heartbeat(NodeContext node)
{
    private const string Leases = "/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases";

    /// <summary>Five minutes.</summary>
    private const int BeatsPerStatus = 30;

    private static readonly TimeSpan Period = TimeSpan.FromSeconds(10);

    private readonly ApiSession _session = node.Session;
    private readonly string _nodePath = $"/api/v1/nodes/{node.Name}";
    private readonly string _leasePath = $"{Leases}/{node.Name}";
    private Lease _lease = new();
    private volatile bool _isReady = true;

    public void Observe(Node own) => _isReady = _session.Traffic.Observe(own);

    public async Task RegisterAsync()
    {
        await _session.CreateAsync<Node>("/api/v1/nodes", NodeDocuments.NewNode(node), node.Stop);
        _lease = WireFormat.Parse<Lease>(NodeDocuments.NewLease(await ReadAsync<Node>(_nodePath)));
        await TryWriteLeaseAsync(HttpMethod.Post, Leases);
    }

    /// <summary>Nodes start anywhere in both periods, so that a short phase sees the average load.</summary>
    public async Task RunAsync()
    {
        await Task.Delay(Period * Random.Shared.NextDouble(), node.Stop);
        using PeriodicTimer timer = new(Period);
        for (int beat = node.Number; ; beat++)
        {
            await RenewAsync();
            if (!_isReady || beat % BeatsPerStatus == 0)
            {
                await ReportAsync();
            }

            await timer.WaitForNextTickAsync(node.Stop);
        }
    }

    private async Task RenewAsync()
    {
        long began = Stopwatch.GetTimestamp();
        while (!await TryWriteLeaseAsync(HttpMethod.Put, _leasePath))
        {
            // An attempt whose response was lost has changed the version.
        }

        _session.Traffic.Leases.RecordSince(began);
    }

    private async Task<bool> TryWriteLeaseAsync(HttpMethod method, string path)
    {
        _lease.Spec.RenewTime = DateTimeOffset.UtcNow;
        byte[]? stored = await _session.WriteAsync(method, path, _lease, node.Stop);
        _lease = stored is null ? await ReadAsync<Lease>(_leasePath) : _session.Format.Decode<Lease>(stored);
        return stored is not null;
    }

    private async Task ReportAsync()
    {
        (string path, string ready) = ($"{_nodePath}/status", NodeDocuments.ReadyNode());
        if (node.Profile.PatchesStatus)
        {
            await _session.CallAsync(HttpMethod.Patch, path, Encoding.UTF8.GetBytes(ready), node.Stop);
            return;
        }

        Node own = await ReadAsync<Node>(_nodePath);
        own.Status.Conditions = WireFormat.Parse<Node>(ready).Status.Conditions;
        await _session.WriteAsync(HttpMethod.Put, path, own, node.Stop);
    }

    private async Task<T> ReadAsync<T>(string path)
        where T : ApiDocument, IDescribedKind =>
        await _session.GetAsync<T>(path, node.Stop) ?? throw new InvalidDataException($"{path} has disappeared");
}
