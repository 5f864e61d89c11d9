using System.Net.Sockets;
using Keelson.Base.Tasks;

namespace Keelson.Tools.Serving;

/// <summary>Says why a server did not start, with advice only where it fits the cause.</summary>
internal static class StartFailure
{
    /// <param name="addressAdvice">What to do if the server cannot listen where it should.</param>
    public static string Describe(Exception exception, string addressAdvice)
    {
        string reason = $"did not start: {DeniedAccess.Describe(exception).TrimEnd('.')}";
        return exception is IOException or SocketException
            && exception.GetBaseException() is SocketException cause && IsOfListening(cause)
                ? $"{reason}; {addressAdvice}"
                : reason;
    }

    /// <summary>A start also calls other servers, whose failures no other port cures.</summary>
    private static bool IsOfListening(SocketException error) => error.SocketErrorCode
        is SocketError.AddressAlreadyInUse or SocketError.AddressNotAvailable or SocketError.AccessDenied
        or SocketError.AddressFamilyNotSupported or SocketError.InvalidArgument;
}
