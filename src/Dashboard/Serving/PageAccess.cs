using System.Security.Cryptography;
using System.Text;
using Microsoft.AspNetCore.Http;

namespace Keelson.Dashboard.Serving;

/// <summary>
/// Decides who may read through the dashboard. Loopback alone admits too many: other users of the machine, and every
/// site that is open in the browser.
/// </summary>
/// <remarks>
/// The page trades the link's token for the session's secret, and sends that as a header. A cookie would also go to
/// every other server on this host, whatever its port (RFC 6265, section 8.5).
/// </remarks>
internal sealed class PageAccess
{
    private const int SecretDigits = 32;

    private readonly Lock _lock = new();
    private readonly string _session = NewSecret();

    /// <summary>The token has been used, and there is a new one.</summary>
    public event Action? Renewed;

    public string Token { get; private set; } = NewSecret();

    /// <summary>
    /// Another Host is a site whose name was made to resolve to this machine; another Origin is a site that asks
    /// directly. The port is free, for tunnels.
    /// </summary>
    public static bool IsFromOwnPage(HttpRequest request) =>
        request.Host.Host is "127.0.0.1" or "localhost" or "[::1]"
        && (request.Headers.Origin.Count == 0 || request.Headers.Origin == $"http://{request.Host.Value}");

    /// <summary>The session's secret; null unless the request has the present token.</summary>
    public string? Admit(HttpRequest request)
    {
        lock (_lock)
        {
            if (!Presents(request, Token))
            {
                return null;
            }

            Token = NewSecret();
            Renewed?.Invoke();
            return _session;
        }
    }

    public bool HasSession(HttpRequest request) => Presents(request, _session);

    private static string NewSecret() => RandomNumberGenerator.GetHexString(SecretDigits, lowercase: true);

    private static bool Presents(HttpRequest request, string secret) => CryptographicOperations.FixedTimeEquals(
        Encoding.UTF8.GetBytes(request.Headers.Authorization.ToString()), Encoding.UTF8.GetBytes($"Bearer {secret}"));
}
