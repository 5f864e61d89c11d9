namespace Keelson.Controllers.Cloud;

/// <summary>The routes by which a cloud's network brings packets to the nodes of their pods.</summary>
public interface ICloudRoutes
{
    /// <summary>Makes these the cluster's routes, and removes its others.</summary>
    /// <returns>Those that could not be made, with the reason.</returns>
    Task<IReadOnlyDictionary<CloudRoute, string>> SetAsync(
        IReadOnlyList<CloudRoute> routes, CancellationToken cancellation);
}
