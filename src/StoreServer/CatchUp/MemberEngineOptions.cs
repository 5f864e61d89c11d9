using Keelson.Base.Identity;
using Keelson.Base.Seams;
using Keelson.Store;
using Keelson.Store.Host;
using Keelson.Store.Host.Engine;
using Keelson.Store.Mvcc;
using Keelson.StoreServer.Replication;

namespace Keelson.StoreServer.CatchUp;

/// <summary>The options for each engine that a member opens.</summary>
internal sealed record MemberEngineOptions
{
    public required StoreOptions Store { get; init; }

    public required ReplicaOptions Replica { get; init; }

    /// <summary>Opens the member's directory; the engine closes it.</summary>
    public required Func<EngineDependencies> Open { get; init; }

    /// <summary>Sends a state transfer message to another member; returns at once, and may lose it.</summary>
    public required Action<StateMessage> Send { get; init; }

    /// <summary>Null for a member that does not repair itself.</summary>
    public RepairOptions? Repair { get; init; }

    /// <summary>Measures how long a repair has waited.</summary>
    public IClock Clock { get; init; } = new SystemClock();

    /// <summary>Times the pauses between the steps of a repair.</summary>
    public TimeProvider Time { get; init; } = TimeProvider.System;

    /// <summary>Begins work that blocks on the disk, and never does so within the call.</summary>
    public Func<Func<Task>, Task> Run { get; init; } = Task.Run;

    /// <summary>
    /// Called with the open directory of an outvoted member, after its engine has stopped and before its state is
    /// replaced. If it throws, nothing is replaced and the member fails.
    /// </summary>
    public Action<IDisk> KeepOutvoted { get; init; } = static _ => { };

    /// <summary>Called when a received state has replaced the old one.</summary>
    public Action<StoreState> Installed { get; init; } = static _ => { };

    /// <summary>See <see cref="StateReceiverOptions.Progressed"/>.</summary>
    public Action<long, Revision> Progressed { get; init; } = static (_, _) => { };

    /// <summary>Called with the reason when a received state was rejected.</summary>
    public Action<string> Refused { get; init; } = static _ => { };
}
