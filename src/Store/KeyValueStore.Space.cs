using Keelson.Store.Host.Engine;

namespace Keelson.Store;

// How full the store is, for the caches and hubs that must not fill it.
public sealed partial class KeyValueStore : IMeasuredStore
{
    ValueTask<StoreSpace> IMeasuredStore.MeasureAsync()
    {
        StoreEngine engine = Engine;
        long used = engine.BytesInUse;
        long disk = used + Math.Clamp(engine.DiskAvailableBytes, 0, long.MaxValue - used);
        return new(new StoreSpace(used, Math.Min(disk, _member?.QuotaBytes ?? disk)));
    }
}
