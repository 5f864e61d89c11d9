using Keelson.ApiServer.Requests;
using Keelson.Objects.MetaV1;
using Keelson.Objects.NetworkingV1;
using Keelson.Rpc.Server;
using Microsoft.Extensions.Logging;

namespace Keelson.ApiServer.Registry.Services;

/// <summary>
/// The ServiceCIDR that the server creates from its options (kubernetes,
/// pkg/controlplane/controller/defaultservicecidr). A stored one overrides the options, so that all servers of a
/// cluster agree.
/// </summary>
internal sealed class DefaultRange(
    StoredObjects<ServiceCIDR> objects, IReadOnlyList<string> configured, TimeProvider time, ILogger logger)
{
    private bool _hasWarned;

    public async ValueTask<ApiResult<AddressRanges>> ReadAllAsync(CancellationToken cancellation)
    {
        List<ServiceCIDR> all = [];
        return await objects.VisitAsync(all.Add, asOf: default, cancellation) is { } error
            ? error
            : new AddressRanges(all, configured);
    }

    /// <summary>
    /// Creates the default ServiceCIDR if it is missing, and adds the second family if the options have gained one.
    /// </summary>
    public ValueTask<StatusError?> EnsureAsync(CancellationToken cancellation) =>
        objects.EnsureAsync("", AddressRanges.DefaultName, Correct, cancellation);

    private void Correct(ServiceCIDR value)
    {
        List<string> stored = value.Spec.Cidrs ?? [];
        if (!stored.SequenceEqual(configured.Take(stored.Count)))
        {
            if (!_hasWarned)
            {
                logger.ServiceRangeDiffers(string.Join(',', stored), string.Join(',', configured));
            }

            _hasWarned = true;
            return;
        }

        _hasWarned = false;
        logger.Recovered(nameof(ApiLogMessages.ServiceRangeDiffers));
        value.Spec.Cidrs = [.. configured];
        value.Status.Conditions ??=
        [
            new Condition
            {
                Type = "Ready",
                Status = "True",
                LastTransitionTime = ObjectLifecycle.Now(time),
                Message = "Kubernetes default Service CIDR is ready",
            },
        ];
    }
}
