using System.Net;
using System.Net.Security;

namespace Keelson.Bench.Load.Transport;

/// <summary>What a server wants from its clients.</summary>
/// <param name="Tls">Returns the settings for a member; null without TLS.</param>
/// <param name="Token">That of a user who has signed in.</param>
internal sealed record Credentials(Func<IPEndPoint, SslClientAuthenticationOptions>? Tls, string? Token);
