using Keelson.ApiServer.Admission.Configuration;
using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Storage;
using Keelson.ApiServer.WatchCache;
using Keelson.Objects.CoreV1;
using Microsoft.Extensions.Logging;
using DeviceClass = Keelson.Objects.ResourceV1.DeviceClass;

namespace Keelson.ApiServer.Admission.Quotas;

/// <summary>The parts that enforce limit ranges and resource quotas, for the server's wiring.</summary>
internal sealed class NamespaceLimits(ObjectStorage storage, TimeProvider time, ILogger logger)
{
    private readonly ObjectCache<LimitRange> _ranges = new(storage, time, logger.LimitUnreadable);
    private readonly ObjectCache<ResourceQuota> _quotas = new(storage, time, logger.LimitUnreadable);
    private readonly ObjectCache<DeviceClass> _classes = new(storage, time, logger.LimitUnreadable);

    public ICacheListener Listener => new CacheListeners(_ranges, _quotas, _classes);

    public IWriteObserver[] Observers => [_ranges, _quotas, _classes];

    /// <summary>The plugin comes early in the chain, so that later plugins see the containers' defaults.</summary>
    public IAdmissionPlugin Plugin => new LimitRanger(_ranges);

    public IAdmissionPlugin Require(ResourceQuotaConfiguration settings) => new RequiredQuotas(_quotas, settings);

    /// <summary>Quotas are checked last, when nothing changes the object any more.</summary>
    public IClaimWriter Before(IClaimWriter next) => new QuotaWriter(storage, _quotas, _classes, next, time);
}
