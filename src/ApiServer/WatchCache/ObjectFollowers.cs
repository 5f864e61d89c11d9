using Keelson.ApiServer.Registry.Resources;

namespace Keelson.ApiServer.WatchCache;

/// <summary>Several followers as one.</summary>
internal sealed class ObjectFollowers(params IObjectFollower[] all) : IObjectFollower
{
    public async ValueTask<bool> BeginAsync(Revision revision, CancellationToken cancellation)
    {
        foreach (IObjectFollower one in all)
        {
            if (!await one.BeginAsync(revision, cancellation))
            {
                return false;
            }
        }

        return true;
    }

    public void Apply(ServedKind kind, StoreEvent storeEvent)
    {
        foreach (IObjectFollower one in all)
        {
            one.Apply(kind, storeEvent);
        }
    }
}
