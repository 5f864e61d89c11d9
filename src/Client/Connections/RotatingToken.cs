using System.Net.Http.Headers;

namespace Keelson.Client.Connections;

/// <summary>
/// A token in a file that others replace before it expires, as a node does for its pods. It is read again after a
/// minute (client-go, transport/token_source.go).
/// </summary>
/// <param name="time">Measures the minute.</param>
/// <param name="fallback">Used until the file can be read; empty for none.</param>
internal sealed class RotatingToken(string path, TimeProvider time, string fallback = "") : IUserCredentials
{
    private static readonly TimeSpan Age = TimeSpan.FromMinutes(1);

    private volatile LoadedToken? _last =
        fallback.Length == 0 ? null : new LoadedToken(FixedCredentials.Bearer(fallback), At: null);

    /// <exception cref="IOException">The file has no token, and never had.</exception>
    public async ValueTask<AuthenticationHeaderValue?> GetAsync(CancellationToken cancellation)
    {
        LoadedToken? last = _last;
        if (last?.At is { } at && time.GetElapsedTime(at) <= Age)
        {
            return last.Value;
        }

        try
        {
            AuthenticationHeaderValue value = FixedCredentials.Bearer(await File.ReadAllTextAsync(path, cancellation));
            _last = new LoadedToken(value, time.GetTimestamp());
            return value;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException or FormatException)
        {
            // The file is being replaced. The old token is probably good for a while.
            return last?.Value
                ?? throw new IOException($"expected a token in the file {path}: {exception.Message}", exception);
        }
    }

    public void Invalidate(AuthenticationHeaderValue? credentials) =>
        _last = _last is { } last ? last with { At = null } : null;

    /// <param name="At">Null if the file is to be read at the next request.</param>
    private sealed record LoadedToken(AuthenticationHeaderValue Value, long? At);
}
