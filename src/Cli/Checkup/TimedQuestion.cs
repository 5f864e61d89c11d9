using System.Security.Cryptography;
using System.Text.Json;
using Keelson.Client;

namespace Keelson.Cli.Checkup;

/// <summary>Queries a component that may be broken in any way, with a short timeout.</summary>
internal static class TimedQuestion
{
    /// <summary>Returns the answer, or in a few words why there is none.</summary>
    public static async Task<(T? Answer, string? Silence)> AskAsync<T>(
        TimeSpan patience, Func<CancellationToken, Task<T>> ask)
    {
        using var late = new CancellationTokenSource(patience);
        try
        {
            return (await ask(late.Token), null);
        }
        catch (Exception exception) when (late.IsCancellationRequested || exception is IOException
            or HttpRequestException or ApiException or JsonException or FormatException or OperationCanceledException
            or UnauthorizedAccessException or CryptographicException or InvalidDataException)
        {
            return (default, late.IsCancellationRequested
                ? $"silent for {patience.TotalSeconds} s"
                : exception.GetBaseException().Message.TrimEnd('.'));
        }
    }
}
