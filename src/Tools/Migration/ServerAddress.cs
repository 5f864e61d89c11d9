using System.Net.Security;
using Keelson.Base.Net;
using Keelson.Etcd;
using Keelson.Etcd.Client;
using Keelson.EtcdServer.Mirroring;
using Keelson.Hosting.Stores;
using Keelson.Rpc;

namespace Keelson.Tools.Migration;

/// <summary>A server's address, and the credentials for it.</summary>
internal sealed record ServerAddress(IReadOnlyList<Uri> Endpoints, SslClientAuthenticationOptions Tls)
{
    /// <summary>Empty for no user.</summary>
    public string User { get; init; } = "";

    public string Password { get; init; } = "";

    /// <summary>The user that the server may see the caller as: without an explicit one, the certificate's.</summary>
    public string Self { get; init; } = "";

    /// <exception cref="IOException">The text is not an address.</exception>
    public static Uri ReadEndpoint(string text, bool isSecure) => StoreDialer.Parse(text, isSecure)
        ?? throw new IOException($"\"{text}\" is not an address: write host:port, http://host:port or https://…");

    /// <summary>Authenticates. Tokens expire, so each new connection gets a new one.</summary>
    /// <exception cref="MirrorException">The server refused the user, or was not reached.</exception>
    public async Task<ServerConnection> ConnectAsync(CancellationToken cancellationToken)
    {
        var channel = new EtcdChannel(new EtcdChannelOptions { Endpoints = Endpoints, Tls = Tls });
        if (User.Length == 0)
        {
            return new ServerConnection(channel, EtcdCallOptions.None);
        }

        RpcResult<EtcdCallOptions> result = await channel.SignInAsync(
            User, Password, EtcdCallOptions.None, cancellationToken);
        if (result.IsOK || result.Status == EtcdErrors.AuthenticationNotEnabled)
        {
            return new ServerConnection(channel, result.Value ?? EtcdCallOptions.None);
        }

        channel.Dispose();
        throw new MirrorException($"{this}: {result.Status.Message}")
        {
            // An overloaded or stopping server returns many codes, but never these.
            IsTransient = result.Status.Code
                is not (StatusCode.InvalidArgument or StatusCode.PermissionDenied or StatusCode.Unimplemented),
        };
    }

    /// <summary>As people write it, without a slash at the end.</summary>
    public override string ToString() =>
        string.Join(',', Endpoints.Select(static endpoint => endpoint.ToString().TrimEnd('/')));
}
