using Keelson.Base.Identity;

namespace Keelson.Store;

/// <summary>
/// A store that servers hold. Each read is a linearizable call over the network, and other programs share the revision
/// history. A program's wrapper hides this interface, so helpers may use it only to do better, not to be correct.
/// </summary>
internal interface IServerStore : IKeelsonStore
{
    /// <summary>The clock of a simulation; null for the real one.</summary>
    TimeProvider? Time => null;

    /// <summary>
    /// Renews a lease, and returns how long it lives from then on; zero if it has ended. A leader whose disk stalls
    /// promises only the time that was left.
    /// </summary>
    ValueTask<TimeSpan> RenewAsync(LeaseId id, CancellationToken cancellation);
}
