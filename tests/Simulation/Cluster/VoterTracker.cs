using Keelson.Base.Identity;
using Keelson.Raft.Membership;
using Keelson.StoreServer.Replication;

namespace Keelson.Simulation.Cluster;

/// <summary>
/// Tracks the configuration of a changing cluster from outside: the newest committed one, and all that may still be
/// committed.
/// </summary>
internal sealed class VoterTracker(Configuration founders)
{
    private readonly Dictionary<MemberId, ConfigurationSetting> _logged = [];
    private ConfigurationSetting _settled = new(default, founders);
    private LogIndex _applied;

    /// <summary>A requested change whose outcome is unknown.</summary>
    public Configuration? Wanted { get; set; }

    /// <summary>Records a member's applied index and the configurations in its log.</summary>
    public void Observe(MemberId member, ReplicaStatus status, LogIndex applied)
    {
        var logged = new ConfigurationSetting(status.Since, status.Configuration);
        _logged[member] = logged;
        if (applied > _applied)
        {
            _applied = applied;
        }

        // All members apply the same log, so the configuration with the highest index is the newest.
        if (logged.Since <= applied && logged.Since > _settled.Since)
        {
            _settled = logged;
        }
    }

    /// <summary>True if the intact members form a quorum in every configuration that may take effect.</summary>
    public bool Survives(Func<MemberId, bool> isWhole) => _logged.Values
        .Where(logged => logged.Since > _applied).Select(logged => logged.Configuration)
        .Append(_settled.Configuration)
        .Concat(Wanted is null ? [] : [Wanted])
        .All(configuration => configuration.Decide(member => isWhole(member)) == true);
}
