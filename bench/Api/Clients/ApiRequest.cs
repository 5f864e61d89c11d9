namespace Keelson.Bench.Api.Clients;

/// <summary>A request that can be sent any number of times.</summary>
/// <param name="Method">"GET".</param>
/// <param name="Path">With its query.</param>
internal sealed record ApiRequest(string Method, string Path)
{
    public const string Json = "application/json";

    public string Accept { get; init; } = Json;

    /// <summary>Of the body.</summary>
    public string ContentType { get; init; } = Json;

    /// <summary>Empty when there is none.</summary>
    public ReadOnlyMemory<byte> Body { get; init; }
}
