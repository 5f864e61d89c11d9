using Keelson.Objects.CoreV1;

namespace Keelson.Controllers.Cloud;

/// <summary>The load balancers of a cloud, one for each service of that type.</summary>
public interface ICloudBalancers
{
    /// <summary>Makes or changes the service's balancer, which leads to its node ports at these nodes.</summary>
    /// <returns>Where clients reach it.</returns>
    Task<IReadOnlyList<LoadBalancerIngress>> EnsureAsync(
        Service service, IReadOnlyList<Node> nodes, CancellationToken cancellation);

    /// <summary>The balancer may be gone already.</summary>
    Task DeleteAsync(Service service, CancellationToken cancellation);
}
