namespace Keelson.Simulation.Model;

/// <summary>What generated sequences may contain.</summary>
public sealed record GeneratorOptions
{
    /// <summary>
    /// For the store in the same process: time advances, leases expire, all alarms are raised, and there are more keys.
    /// </summary>
    public static readonly GeneratorOptions InProcess = new();

    /// <summary>
    /// For a real etcd. Leases are long, because time is real. There are at most 12 keys, which Go sorts stably.
    /// Requests that crash etcd are avoided. Only one type of alarm is raised, because etcd's restrictions for several
    /// replace each other (etcd 3.5, server/etcdserver/apply.go: Alarm).
    /// </summary>
    public static readonly GeneratorOptions RealEtcd = new() { KeysMax = 12, ForRealEtcd = true };

    public int KeysMax { get; init; } = int.MaxValue;

    public bool ForRealEtcd { get; init; }

    /// <summary>The type of alarm for a real etcd.</summary>
    public AlarmType AlarmForRealEtcd { get; init; } = AlarmType.NoSpace;
}
