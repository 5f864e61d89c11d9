using System.Net;
using System.Net.Security;

namespace Keelson.Rpc.Server;

/// <summary>
/// An address to listen on: an IP address and port (0 chooses a free one), or the path of a Unix socket.
/// </summary>
public sealed record ListenAddress
{
    public IPEndPoint? Address { get; private init; }

    /// <summary>Created with mode 0600: only the owner may connect.</summary>
    public string? UnixPath { get; private init; }

    /// <summary>
    /// Returns the TLS options for each new connection: the certificate, and which client certificates are required and
    /// trusted. Null for plain text, where the first bytes distinguish HTTP/1.1 from HTTP/2.
    /// </summary>
    public Func<SslServerAuthenticationOptions>? Tls { get; private init; }

    /// <summary>Whether an address with TLS serves plain text too; a client's first byte tells which it is.</summary>
    public bool AcceptsPlainText { get; init; }

    public static ListenAddress Tcp(IPEndPoint address, Func<SslServerAuthenticationOptions>? tls = null) =>
        new() { Address = address, Tls = tls };

    public static ListenAddress Unix(string path) => new() { UnixPath = path };

    public static ListenAddress Unix(string path, Func<SslServerAuthenticationOptions>? tls) =>
        new() { UnixPath = path, Tls = tls };
}
