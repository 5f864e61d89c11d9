namespace Keelson.Rpc.Tests;

internal sealed record ProbeResponse(
    HttpStatusCode HttpStatus,
    byte[] Body,
    Dictionary<string, string> Headers,
    Dictionary<string, string> Trailers)
{
    /// <summary>A Trailers-Only response has the status in its headers.</summary>
    public bool IsTrailersOnly => Headers.ContainsKey("grpc-status");

    public string? Status => Headers.GetValueOrDefault("grpc-status") ?? Trailers.GetValueOrDefault("grpc-status");

    public string? Message => Headers.GetValueOrDefault("grpc-message") ?? Trailers.GetValueOrDefault("grpc-message");
}
