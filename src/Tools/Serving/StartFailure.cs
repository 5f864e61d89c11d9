using System.Net.Sockets;

namespace Keelson.Tools.Serving;

/// <summary>Says why a server did not start, with advice only where it fits the cause.</summary>
internal static class StartFailure
{
    /// <param name="addressAdvice">What to do if the server cannot listen where it should.</param>
    public static string Describe(Exception exception, string addressAdvice)
    {
        string reason = $"did not start: {exception.Message.TrimEnd('.')}";
        return exception.GetBaseException() switch
        {
            SocketException cause when exception is IOException or SocketException && IsOfListening(cause) =>
                $"{reason}; {addressAdvice}",
            _ when exception is UnauthorizedAccessException =>
                $"{reason}; grant this user permission, or name another path",
            _ => reason,
        };
    }

    /// <summary>A start also calls other servers, whose failures no other port cures.</summary>
    private static bool IsOfListening(SocketException error) => error.SocketErrorCode
        is SocketError.AddressAlreadyInUse or SocketError.AddressNotAvailable or SocketError.AccessDenied
        or SocketError.AddressFamilyNotSupported or SocketError.InvalidArgument;
}
