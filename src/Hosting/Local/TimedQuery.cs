using System.Net;
using System.Security.Cryptography;
using System.Text.Json;
using Keelson.Client;
using Keelson.Client.Machines;
using Keelson.Rpc.Certificates;
using Keelson.StoreServer.Peers;

namespace Keelson.Hosting.Local;

/// <summary>Queries a component that may be broken in any way, with a short timeout.</summary>
internal static class TimedQuery
{
    /// <summary>Returns the result, or in a few words why there is none.</summary>
    public static async Task<(T? Response, QueryFailure? Error)> RunAsync<T>(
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
                ? new QueryFailure($"timed out after {timeout.TotalSeconds} s", FailureKind.TimedOut)
                : new QueryFailure(exception.GetBaseException().Message.TrimEnd('.'), KindOf(exception)));
        }
    }

    private static FailureKind KindOf(Exception? exception) => exception switch
    {
        null => FailureKind.Other,
        TimeoutException => FailureKind.TimedOut,
        UnknownAuthorityException => FailureKind.UnknownAuthority,
        _ when MachineRegister.ProvesRemoval(exception) => FailureKind.Removed,
        ApiException { Code: 401 } => FailureKind.Unauthorized,
        HttpRequestException { StatusCode: HttpStatusCode.Unauthorized } => FailureKind.Unauthorized,
        PeerRefusedException { Response.Version: PeerFrameLayout.RetiredVersion } => FailureKind.Unsupported,
        _ => KindOf(exception.InnerException),
    };
}
