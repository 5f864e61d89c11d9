using Keelson.Objects.CoreV1;

namespace Keelson.Controllers.Cloud;

/// <summary>
/// The cloud that hosts the cluster's machines. Calls come from several threads, and are repeated after a failure,
/// which is an <see cref="IOException"/> with a message for users.
/// </summary>
public interface ICloudProvider
{
    /// <summary>Null if nodes route pod traffic to each other without the cloud.</summary>
    ICloudRoutes? Routes { get; }

    /// <summary>Null if the cloud has none.</summary>
    ICloudBalancers? Balancers { get; }

    /// <summary>By the node's providerID, or by its name if it has none yet.</summary>
    /// <returns>Null only if it is certain that there is no such machine: the node may be deleted for it.</returns>
    Task<CloudMachine?> FindMachineAsync(Node node, CancellationToken cancellation);
}
