using System.Collections.Immutable;
using Keelson.Client.Machines;
using Keelson.Objects.CoordinationV1;
using Keelson.Objects.CoreV1;

namespace Keelson.Simulation.NodeNames;

/// <summary>What the store has. A backup is one such value, so its objects are never changed.</summary>
internal sealed record NameCluster
{
    public long Revision { get; init; } = 1;

    public ImmutableSortedDictionary<string, KnownMachine> Records { get; init; } = Empty<KnownMachine>();

    public ImmutableSortedDictionary<string, Node> Nodes { get; init; } = Empty<Node>();

    public ImmutableSortedDictionary<string, Lease> Leases { get; init; } = Empty<Lease>();

    public KnownMachine RecordOf(string name) => Records.GetValueOrDefault(name) ?? new KnownMachine(name);

    /// <summary>The record passes through its stored form.</summary>
    public NameCluster With(KnownMachine record) => this with
    {
        Revision = Revision + 1,
        Records = Records.SetItem(record.Name, KnownMachine.Parse(record.ToJson())),
    };

    public NameCluster With(Node node) =>
        this with { Revision = Revision + 1, Nodes = Nodes.SetItem(node.Metadata.Name, node) };

    public NameCluster WithRenewal(string name, DateTimeOffset now) => this with
    {
        Leases = Leases.SetItem(name, new Lease { Spec = { RenewTime = now, LeaseDurationSeconds = 40 } }),
    };

    public NameCluster Without(string name) => this with { Nodes = Nodes.Remove(name), Leases = Leases.Remove(name) };

    private static ImmutableSortedDictionary<string, T> Empty<T>() =>
        ImmutableSortedDictionary.Create<string, T>(StringComparer.Ordinal);
}
