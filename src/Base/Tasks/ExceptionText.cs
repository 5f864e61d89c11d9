using System.Net.Sockets;
using System.Security.Authentication;

namespace Keelson.Base.Tasks;

/// <summary>The words for a failed call to another machine.</summary>
internal static class ExceptionText
{
    /// <summary>
    /// The message that names the cause. .NET wraps failures of TLS and HTTP in exceptions that only say "see inner
    /// exception" or "an error occurred".
    /// </summary>
    public static string Explain(this Exception exception)
    {
        for (Exception? cause = exception; cause is not null; cause = cause.InnerException)
        {
            if (cause is HttpRequestException or AuthenticationException)
            {
                // For a socket's error, the outer message has the address too.
                return cause.InnerException is SocketException ? cause.Message : cause.GetBaseException().Message;
            }
        }

        return exception.Message;
    }
}
