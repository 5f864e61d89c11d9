using System.Net.Security;

namespace Keelson.ApiServer;

/// <summary>The credentials with which the server calls an admission webhook.</summary>
/// <param name="Certificate">Null for none.</param>
/// <param name="Authenticate">Wraps a handler in one that adds the token or password.</param>
public sealed record WebhookUser(
    SslStreamCertificateContext? Certificate, Func<HttpMessageHandler, HttpMessageHandler> Authenticate);
