namespace Keelson.ApiServer.Handlers.Discovery;

/// <summary>A served subresource, such as "status".</summary>
/// <param name="Name">The last part of the path.</param>
/// <param name="Kind">The kind of the body or, for connections, of the query's options.</param>
/// <param name="Verbs">Sorted.</param>
internal sealed record ServedSubresource(string Name, KindDescription Kind, IReadOnlyList<string> Verbs);
