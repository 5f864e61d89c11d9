using Keelson.Store.Mvcc;

namespace Keelson.Simulation.Cluster;

/// <summary>A planted fault: a backup loses the writes of some batches, and has no hashes that would show it.</summary>
internal sealed class ForgetfulFeed(IBatchObserver feed) : IBatchObserver
{
    public void Opened(StoreState state) => feed.Opened(state);

    public void Applied(ReadOnlySpan<byte> batch, StoreState state) =>
        feed.Applied(state.AppliedIndex.Value % 10 == 0 ? [] : batch, state with { ChainHash = 0 });
}
