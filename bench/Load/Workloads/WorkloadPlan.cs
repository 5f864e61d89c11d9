using Keelson.Bench.Load.Driving;

namespace Keelson.Bench.Load.Workloads;

/// <summary>What the command line asks for; makes a fresh workload for each round.</summary>
internal sealed record WorkloadPlan
{
    public const int ListPageKeys = 500;

    public static readonly IReadOnlyList<string> Names =
        ["put", "txn", "get", "get-serializable", "list", "count", "watch", "lease", "lease-once", "mixed"];

    public required string Name { get; init; }

    public required Shape Shape { get; init; }

    public int KeyBytes { get; init; } = 48;

    public int ValueBytes { get; init; } = 256;

    public int Keys { get; init; } = 10_000;

    public int WatchStreams { get; init; } = 100;

    public string Prefix { get; init; } = KeySpace.DefaultPrefix;

    /// <summary>The client chooses the ids, so that the grant and keep-alive workloads need no shared state.</summary>
    public long FirstLease { get; init; } = 0x4b65656c;

    /// <summary>Whether the server may take no other writes than those of Kubernetes.</summary>
    public bool IsSubset { get; init; }

    public bool NeedsLeases => Name is "lease" or "lease-once";

    /// <summary>The default number of keys, which is higher for lists and counts.</summary>
    public static int DefaultKeys(string name) => name is "list" or "count" ? 1_000_000 : 10_000;

    public KeySpace MakeKeys() => new(KeyBytes, ValueBytes, Keys, Prefix);

    public IWorkload Make()
    {
        KeySpace keys = MakeKeys();
        return Name switch
        {
            "put" => new PutWorkload(keys, KeyOrder.Random),
            "txn" => new TxnWorkload(keys, Shape.Slots),
            "get" => new GetWorkload(keys, serializable: false),
            "get-serializable" => new GetWorkload(keys, serializable: true),
            "list" => new ListWorkload(keys, ListPageKeys, Shape.Slots),
            "count" => new ListWorkload(keys, 0, Shape.Slots),
            "watch" => new WatchWorkload(keys, WatchStreams),
            "lease" => new LeaseWorkload(grant: false) { FirstLease = FirstLease },
            "lease-once" => new LeaseWorkload(grant: false) { FirstLease = FirstLease, CancelsStreams = true },
            "mixed" => new MixedWorkload(keys, Shape.Slots),
            _ => throw new ArgumentException($"there is no workload \"{Name}\"; there are {string.Join(", ", Names)}"),
        };
    }
}
