using Keelson.Store.Log;

namespace Keelson.Store.Host.Order;

/// <summary>
/// Ordering of a store without a cluster. It refuses to append to the log of a cluster member, which
/// <see cref="ReadOnlyOrdering"/> reads.
/// </summary>
internal sealed class SingleNodeOrdering : IOrdering
{
    public bool MayReplay(StoreParts parts, in LogEntryView entry) => !entry.IsConfiguration;

    public IBatchOrder Create(OrderContext context)
    {
        LogAppender log = context.Parts.Log;
        if (log.LastIndex != context.Parts.State.AppliedIndex)
        {
            throw new StoreDamageException(
                "log", 0, "the log of a standalone store", "that of a member of a cluster: `keelson store` serves it");
        }

        return new SingleNodeOrder(log, context.Segments, context.Writing, context.Clock);
    }
}
