using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text.Json.Nodes;
using Keelson.Base.Codec;
using Keelson.Base.Identity;
using Keelson.Base.Net;
using Keelson.Base.Tasks;
using Keelson.Client;
using Keelson.Client.Connections;
using Keelson.Hosting.Local;
using Keelson.Objects.CoreV1;
using Keelson.Objects.Json;
using Keelson.Rpc.Certificates;

namespace Keelson.Machines.Membership;

/// <summary>
/// The first contact of a machine with a master. The token is sent only once the master is authenticated.
/// </summary>
/// <param name="Server">HOST:PORT of the master that responded.</param>
/// <param name="Own">The address of this machine from which it is reached.</param>
/// <param name="Info">What the master says of its cluster.</param>
/// <param name="Client">A client for the token's user.</param>
internal sealed record JoinConnection(string Server, IPAddress Own, ClusterInfo Info, ApiClient Client)
{
    /// <summary>Follows the name of a master for which <see cref="RejectsAnonymousAsync"/> holds.</summary>
    public const string NoAnonymous = "rejects anonymous requests, and a joining machine sends its token only to a "
        + "master that it has verified. In place of --anonymous-auth=false, allow anonymous clients only the path "
        + $"/api/v1/namespaces/{ClusterInfo.PublicNamespace}/configmaps/{ClusterInfo.Name} in --authentication-config";

    /// <summary>Enough for two handshakes and two responses of a master that may be busy.</summary>
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(20);

    /// <summary>A master's public address is often silent within its own network, and its own one outside.</summary>
    private static readonly TimeSpan HeadStart = TimeSpan.FromSeconds(2);

    private Func<HttpMessageHandler> Connect { get; init; } = null!;

    /// <summary>Asks for a path below /keelson. Null if the master or its roles do not offer it.</summary>
    /// <exception cref="HttpRequestException">The master does not respond.</exception>
    public Task<byte[]?> AskAsync(string path) => GetAsync($"keelson/{path}");

    /// <exception cref="IOException">The master is too old for this machine.</exception>
    /// <exception cref="HttpRequestException">The master does not respond.</exception>
    public async Task RequireReleaseAsync()
    {
        if (await GetAsync("version") is { } page
            && OldestRelease.RefusesVersion($"{JsonNode.Parse(page)?["gitVersion"]}"))
        {
            throw new IOException($"the master at {Server} {OldestRelease.Refusal}");
        }
    }

    private async Task<byte[]?> GetAsync(string path)
    {
        using var http = new HttpClient(Connect());
        try
        {
            return await MachineLinks.GetAsync(http, new($"https://{Server}/{path}"), CancellationToken.None);
        }
        catch (HttpRequestException exception) when (exception.StatusCode == HttpStatusCode.Forbidden)
        {
            return null;
        }
    }

    /// <summary>Asks the servers in turn, without waiting for one that is silent.</summary>
    /// <exception cref="IOException">None responds, or none is a master of the cluster with this hash.</exception>
    public static async Task<JoinConnection> OpenAsync(
        IReadOnlyList<string> servers, string hash, string token, TimeProvider time)
    {
        using var found = new CancellationTokenSource();
        List<Task<JoinConnection>> attempts = [];
        Task<JoinConnection>? Winner() => attempts.Find(static attempt => attempt.IsCompletedSuccessfully);

        foreach (string server in servers.TakeWhile(_ => Winner() is null))
        {
            attempts.Add(OpenAsync(server, hash, token, time, found.Token));
            await Task.WhenAny(attempts[^1], Task.Delay(HeadStart, time, found.Token));
        }

        while (attempts.FindAll(static attempt => !attempt.IsCompleted) is [_, ..] running && Winner() is null)
        {
            await Task.WhenAny(running);
        }

        await found.CancelAsync();
        return Winner() is { } winner
            ? await winner
            : throw new IOException(string.Join('\n', await Task.WhenAll(servers.Zip(attempts, ExplainAsync))));
    }

    /// <summary>Whether a server refuses the first request of a join as anonymous. False if it does not say.</summary>
    public static async Task<bool> RejectsAnonymousAsync(string server, TimeProvider time)
    {
        using var deadline = new CancellationTokenSource(ConnectTimeout, time);
        using SocketsHttpHandler handler = HandlerOf(ca: null, connected: null);
        try
        {
            await ClientOf(server, handler, token: null, time)
                .GetAsync<ConfigMap>(ClusterInfo.PublicNamespace, ClusterInfo.Name, deadline.Token);
            return false;
        }
        catch (Exception exception)
            when (exception is OperationCanceledException || ApiException.IsFailedRequest(exception))
        {
            return exception is ApiException { Code: (int)HttpStatusCode.Unauthorized };
        }
    }

    private static async Task<string> ExplainAsync(string server, Task failed)
    {
        try
        {
            await failed;
            throw new UnreachableException();
        }
        catch (HttpRequestException exception)
            when (exception.HttpRequestError == HttpRequestError.SecureConnectionError)
        {
            return $"{server} responds, but the TLS handshake failed: {exception.Explain()}";
        }
        catch (Exception exception) when (exception is HttpRequestException or OperationCanceledException)
        {
            string reason = exception is HttpRequestException ? exception.GetBaseException().Message : "no response";
            return $"{server}: {reason}. Does a master listen there (keelson up --bind-address 0.0.0.0)?";
        }
        catch (ApiException exception) when (exception.Code == (int)HttpStatusCode.Unauthorized)
        {
            return $"{server} {NoAnonymous}";
        }
        catch (Exception exception) when (exception is ApiException or FormatException or CryptographicException
            or ObjectFormatException or InvalidDataException)
        {
            return $"{server}: {exception.Message}. Run `keelson token create` there, and use its output";
        }
    }

    private static async Task<JoinConnection> OpenAsync(
        string server, string hash, string token, TimeProvider time, CancellationToken cancellation)
    {
        using var deadline = new CancellationTokenSource(ConnectTimeout, time);
        await using CancellationTokenRegistration ending = cancellation.Register(deadline.Cancel);
        IPAddress own = IPAddress.None;
        async Task<ClusterInfo> ReadAsync(string? ca)
        {
            using SocketsHttpHandler handler = HandlerOf(ca, address => own = address);
            ConfigMap map = await ClientOf(server, handler, token: null, time)
                .GetAsync<ConfigMap>(ClusterInfo.PublicNamespace, ClusterInfo.Name, deadline.Token);
            return ClusterInfo.Find(map, hash)
                ?? throw new InvalidDataException($"it is a master of another cluster: its CA hash is not {hash}");
        }

        // Anyone can replay the CA certificate. Trust the rest only from a server whose certificate it signed.
        ClusterInfo info = await ReadAsync((await ReadAsync(ca: null)).ServingCA);
        return new JoinConnection(server, own, info, ClientOf(server, HandlerOf(info.ServingCA, null), token, time))
        {
            Connect = () => new Bearer(token, HandlerOf(info.ServingCA, null)),
        };
    }

    private static ApiClient ClientOf(string server, HttpMessageHandler handler, string? token, TimeProvider time) =>
        new(HttpConnection.Over(new Bearer(token, handler), new Uri($"https://{server}"), "keelson/join", time));

    private static SocketsHttpHandler HandlerOf(string? ca, Action<IPAddress>? connected)
    {
        SocketsHttpHandler handler = new SocketsHttpHandler
        {
            SslOptions = new TlsIdentity(ca ?? "", Certificate: "", Key: "").CreateOptions(),
            AllowAutoRedirect = false,
            ConnectTimeout = ConnectTimeout,
        }.DialWith((context, cancellation) => DialAsync(context.DnsEndPoint, connected, cancellation));
        if (ca is null)
        {
            ClientTls.AcceptAny(handler.SslOptions);
        }

        return handler;
    }

    private static async ValueTask<Stream> DialAsync(
        DnsEndPoint server, Action<IPAddress>? connected, CancellationToken cancellation)
    {
        Stream stream = await new ProxyFallback(server).OpenAsync(cancellation);
        // A tunnel through a proxy does not show which address leads to the master.
        connected?.Invoke(stream is NetworkStream { Socket.LocalEndPoint: IPEndPoint own }
            ? own.Address
            : IPText.Parse(AddressChoice.FindDefault()));
        return stream;
    }

    private sealed class Bearer(string? token, HttpMessageHandler inner) : DelegatingHandler(inner)
    {
        protected override Task<HttpResponseMessage> SendAsync(
            HttpRequestMessage request, CancellationToken cancellationToken)
        {
            // .NET expects this name in the certificate.
            request.Headers.Host = ClusterInfo.ServerName;
            request.Headers.Authorization = token is null ? null : new("Bearer", token);
            return base.SendAsync(request, cancellationToken);
        }
    }
}
