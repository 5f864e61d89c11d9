using Keelson.ApiServer.Registry.Resources;
using Keelson.Objects.ApiregistrationV1;

namespace Keelson.ApiServer.Registry.Strategies;

/// <summary>kube-aggregator, pkg/registry/apiservice/strategy.go.</summary>
internal sealed class APIServiceStrategy : StatusStrategy<APIService>
{
    private readonly TimeProvider _time;

    public APIServiceStrategy(TimeProvider time)
        : base(static (to, from) => to.Status = from.Status)
    {
        _time = time;
        AllowsUnconditionalUpdate = false;
        StatusUpdatesMetadata = false;
        ErrorsOfName = Names.FaultsOfPathSegment;
    }

    public override void PrepareCreate(KubernetesObject value, WriteRequest request)
    {
        base.PrepareCreate(value, request);
        if (value is APIService { Spec.Service: null } local)
        {
            Availability.Local.SetIn(local, _time.GetUtcNow());
        }
    }

    public override KubernetesObject PrepareStatus(KubernetesObject value, KubernetesObject before)
    {
        KubernetesObject after = base.PrepareStatus(value, before);
        after.Metadata.DeletionTimestamp = value.Metadata.DeletionTimestamp;
        return after;
    }
}
