using System.Security.Cryptography;
using System.Text.Json;
using Keelson.Client;

namespace Keelson.Hosting.Machines;

/// <summary>Queries a component that may be broken in any way, with a short timeout.</summary>
internal static class TimedQuery
{
    /// <summary>Returns the result, or in a few words why there is none.</summary>
    public static async Task<(T? Response, string? Error)> RunAsync<T>(
        TimeSpan timeout, TimeProvider time, Func<CancellationToken, Task<T>> query)
    {
        using var deadline = new CancellationTokenSource(timeout, time);
        try
        {
            return (await query(deadline.Token), null);
        }
        catch (Exception exception) when (deadline.IsCancellationRequested || exception is IOException
            or HttpRequestException or ApiException or JsonException or FormatException or OperationCanceledException
            or UnauthorizedAccessException or CryptographicException or InvalidDataException)
        {
            return (default, deadline.IsCancellationRequested
                ? $"timed out after {timeout.TotalSeconds} s"
                : exception.GetBaseException().Message.TrimEnd('.'));
        }
    }
}
