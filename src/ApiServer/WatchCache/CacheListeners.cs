using Keelson.ApiServer.Registry.Resources;
using Keelson.Etcd;

namespace Keelson.ApiServer.WatchCache;

/// <summary>Several listeners as one.</summary>
internal sealed class CacheListeners(params ICacheListener[] all) : ICacheListener
{
    public async ValueTask<bool> BeginAsync(Revision revision, CancellationToken cancellation)
    {
        foreach (ICacheListener listener in all)
        {
            if (!await listener.BeginAsync(revision, cancellation))
            {
                return false;
            }
        }

        return true;
    }

    public void Apply(ServedKind kind, StoreEvent storeEvent)
    {
        foreach (ICacheListener listener in all)
        {
            listener.Apply(kind, storeEvent);
        }
    }

    public void ApplyOther(string key, WatchEvent change)
    {
        foreach (ICacheListener listener in all)
        {
            listener.ApplyOther(key, change);
        }
    }
}
