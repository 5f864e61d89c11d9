namespace Keelson.StoreServer.Http;

/// <summary>A single health check.</summary>
/// <param name="Name">etcd's name.</param>
/// <param name="FindError">What is wrong; null when nothing is.</param>
internal sealed record HealthCheck(string Name, Func<ValueTask<string?>> FindError);
