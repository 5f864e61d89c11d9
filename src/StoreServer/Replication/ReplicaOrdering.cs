using Keelson.Store.Host.Order;
using Keelson.Store.Log;

namespace Keelson.StoreServer.Replication;

/// <summary>
/// Orders a store's batches with Raft. The voters come from the directory or, for a new member, from the options.
/// </summary>
internal sealed class ReplicaOrdering(ReplicaOptions options) : IOrdering
{
    private bool? _isAlone;

    /// <summary>The order of the store that was opened.</summary>
    public ReplicaOrder Order { get; private set; } = null!;

    /// <summary>
    /// A single voter has committed everything that is durable, so it may replay the log; other members must ask the
    /// leader. A configuration entry may end that.
    /// </summary>
    public bool MayReplay(StoreParts parts, in LogEntryView entry)
    {
        // The root's configuration holds until a configuration entry comes.
        _isAlone ??= ConfigurationSetting.Read(parts, options.Bootstrap).Configuration.IsAlone(options.Self);
        return _isAlone.Value && !entry.IsConfiguration;
    }

    public IBatchOrder Create(OrderContext context)
    {
        Order = new ReplicaOrder(options, context);
        return Order;
    }
}
