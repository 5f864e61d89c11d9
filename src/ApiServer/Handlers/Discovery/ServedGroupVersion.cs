using Keelson.ApiServer.Registry.Resources;
using Keelson.Objects.ApidiscoveryV2;

namespace Keelson.ApiServer.Handlers.Discovery;

/// <summary>A version of a group and its resources.</summary>
/// <param name="Group">Empty for the core group.</param>
/// <param name="Name">"v1", for example.</param>
/// <param name="Resources">Sorted by plural.</param>
internal sealed record ServedGroupVersion(string Group, string Name, IReadOnlyList<ServedResource> Resources)
{
    /// <summary>Groups with higher numbers come first; the highest among a group's versions counts.</summary>
    public int GroupPriority { get; init; } = GroupPriorities.Of(Group);

    /// <summary>The rank among the versions of its group.</summary>
    public int Priority { get; init; } = GroupPriorities.Of(Group, Name);

    /// <summary>For a version that another server serves: its resources, in place of <see cref="Resources"/>.</summary>
    public APIVersionDiscovery? Remote { get; init; }

    /// <summary>For the same: path and query of its OpenAPI 3 document, if it has one.</summary>
    public string? RemoteOpenApi { get; init; }

    /// <summary>For the same: its part of the OpenAPI 2 document, if it has one.</summary>
    public CachedDocument? RemoteSwagger { get; init; }

    /// <summary>"apps/v1", or "v1" for the core group.</summary>
    public string ApiVersion => Group.Length == 0 ? Name : $"{Group}/{Name}";

    /// <summary>"apis/apps/v1", for example.</summary>
    public string Path => Group.Length == 0 ? $"api/{Name}" : $"apis/{Group}/{Name}";
}
