namespace Keelson.ApiServer.Handlers.Discovery;

/// <summary>An API group.</summary>
/// <param name="Name">Empty for the core group.</param>
/// <param name="Versions">The preferred version first.</param>
internal sealed record ServedGroup(string Name, IReadOnlyList<ServedGroupVersion> Versions);
