using Keelson.Base.Seams;
using Keelson.Store.Host.Order;
using Keelson.Store.Host.Threads;

namespace Keelson.Store.Host.Engine;

/// <summary>What an engine gets from outside.</summary>
/// <param name="Disk">The store's directory; closed with the engine.</param>
/// <param name="Random">The source of randomness.</param>
internal sealed record EngineDependencies(IDisk Disk, IClock Clock, IRandom Random)
{
    /// <summary>Runs the engine's loops.</summary>
    public IEngineThreads Threads { get; init; } = EngineThreads.Instance;

    /// <summary>Orders and commits batches: locally, or through Raft.</summary>
    public IOrdering Ordering { get; init; } = new SingleNodeOrdering();
}
