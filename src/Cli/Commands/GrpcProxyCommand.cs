using System.Net.Security;
using Keelson.Etcd.Client;
using Keelson.EtcdServer.Proxies;
using Keelson.Rpc.Certificates;
using Keelson.StoreServer.Logging;
using Microsoft.Extensions.Logging;

namespace Keelson.Cli.Commands;

/// <summary><c>keelson grpc-proxy start</c>: etcd's gRPC proxy, with its flags.</summary>
internal sealed class GrpcProxyCommand
{
    public const string Name = "grpc-proxy";

    private readonly Command _start = new("start", "Start the gRPC proxy");
    private readonly ProxyFlags _shared = new();
    private readonly ProxyServingFlags _serving = new();

    private GrpcProxyCommand()
    {
        Option[] options =
        [
            Define.Text("--namespace", "", "Prefix added to all keys, hidden from clients."),
            Define.Text(
                "--advertise-client-url",
                "127.0.0.1:23790",
                "Address to advertise in member lists. If empty, the members are listed."),
            Define.Text("--resolver-prefix", "", "Key prefix under which proxies register to discover each other."),
            Define.Flag<long>("--resolver-ttl", "TTL of the proxy's registration, in seconds.")
                .Between(0, int.MaxValue, "seconds"),
            Define.Flag<int?>("--max-recv-bytes", "Maximum response size in bytes.").Between(1, int.MaxValue, "bytes"),
        ];
        Option[] connection =
        [
            ProxyFlags.Duration(
                "--endpoints-auto-sync-interval", "0s", "Interval for refreshing the member list; 0 disables it."),
            ProxyFlags.Duration("--dial-keepalive-time", "0s", "Interval between pings to members; 0 means 30s."),
            ProxyFlags.Duration("--dial-keepalive-timeout", "20s", "Timeout for pings to members."),
            Define.Flag<string?>("--cacert", "CA bundle for verifying members."),
            Define.Flag<string?>("--cert", "Client certificate for members. Must have no common name."),
            Define.Flag<string?>("--key", "Private key for --cert."),
            Define.Flag<bool>("--insecure-skip-tls-verify", "Do not verify the members' certificates."),
        ];
        Option[] serving =
        [
            Define.Flag<bool>(
                "--experimental-serializable-ordering", "Keep revisions of serializable reads monotonic."),
            Define.Flag<bool>("--experimental-enable-grpc-logging", "Log every gRPC call."),
            Define.Flag<bool>("--debug", "Enable debug logging."),
            Define.Flag<bool>("--permit-without-stream", "Ignored: only connections with active calls are pinged."),
            Define.Flag<bool>("--enable-pprof", "Ignored: only members serve profiles."),
            Define.Text("--experimental-leasing-prefix", "", "Not supported; must be empty.")
                .Accepting(static text => text.Length == 0, "no value, since this proxy leases no keys"),
        ];
        _start.AddFlags(HelpGroup.Common, options);
        _start.AddFlags(HelpGroup.Connection, connection);
        _start.AddFlags(HelpGroup.Serving, serving);
        _serving.AddTo(_start);
        _start.Validators.Add(static result =>
        {
            bool hasSeconds = result.GetResult("--resolver-ttl")?.Tokens is [.., { Value: not "0" }];
            bool hasPrefix = result.GetValue<string>("--resolver-prefix") is { Length: > 0 };
            if (hasSeconds != hasPrefix || (hasPrefix && result.GetValue<string>("--advertise-client-url") is ""))
            {
                result.AddError("--resolver-prefix, --resolver-ttl and --advertise-client-url must be used together");
            }
        });
        _start.SetAction((flags, _) => ProxyFlags.RunAsync(
            flags.GetValue<bool>("--debug"), (logger, stopping) => StartAsync(flags, logger, stopping)));
    }

    public static Command Create()
    {
        var proxy = new GrpcProxyCommand();
        return proxy._shared.Create(
            Name, "Proxy the etcd API, with shared watches, namespaces and TLS", proxy._start);
    }

    private async Task<IAsyncDisposable> StartAsync(ParseResult flags, ILogger logger, CancellationToken stopping)
    {
        logger.LogWarnings(((string[])["--permit-without-stream", "--enable-pprof"]).Where(flags.GetValue<bool>)
            .Select(static name => $"{name} has no effect"));
        var options = new GrpcProxyOptions
        {
            Serving = _serving.Read(flags, _shared.ReadListen(flags), logger),
            Members = await ReadMembersAsync(flags, logger, stopping),
            SyncInterval = ReadDuration(flags, "--endpoints-auto-sync-interval"),
            Namespace = flags.GetRequiredValue<string>("--namespace"),
            Advertised = flags.GetRequiredValue<string>("--advertise-client-url"),
            ResolverPrefix = flags.GetRequiredValue<string>("--resolver-prefix"),
            ResolverSeconds = flags.GetValue<long>("--resolver-ttl"),
            ResponseBytesMax = flags.GetValue<int?>("--max-recv-bytes") ?? int.MaxValue,
            OrdersReads = flags.GetValue<bool>("--experimental-serializable-ordering"),
            LogsCalls = flags.GetValue<bool>("--experimental-enable-grpc-logging"),
        };
        return await GrpcProxy.StartAsync(options, logger);
    }

    private async Task<EtcdChannelOptions> ReadMembersAsync(
        ParseResult flags, ILogger logger, CancellationToken stopping)
    {
        string? caFile = FileOf(flags, "--cacert");
        string? certificate = FileOf(flags, "--cert");
        bool acceptsAny = flags.GetValue<bool>("--insecure-skip-tls-verify");
        Func<SslClientAuthenticationOptions> tls = ClientTls.Follow(caFile, certificate, FileOf(flags, "--key"));
        RequireNoUser(tls(), certificate);
        bool isSecure = caFile is not null || certificate is not null || acceptsAny;
        IReadOnlyList<ProxyTarget> targets =
            await _shared.FindTargetsAsync(flags, caFile, isSecure, logger, stopping);
        var members = new EtcdChannelOptions
        {
            Endpoints = [.. targets.Select(static target => target.Url)],
            TlsPerConnection = acceptsAny ? () => AcceptingAny(tls()) : tls,
        };
        return members with
        {
            KeepAliveInterval = ReadPingTime(flags, "--dial-keepalive-time") ?? members.KeepAliveInterval,
            KeepAliveTimeout = ReadPingTime(flags, "--dial-keepalive-timeout") ?? members.KeepAliveTimeout,
        };
    }

    private static SslClientAuthenticationOptions AcceptingAny(SslClientAuthenticationOptions tls)
    {
        ClientTls.AcceptAny(tls);
        return tls;
    }

    /// <summary>
    /// Rejects a certificate with a common name: members treat it as the user, so every client would get that user's
    /// rights.
    /// </summary>
    private static void RequireNoUser(SslClientAuthenticationOptions tls, string? file)
    {
        if (tls.ClientCertificateContext?.TargetCertificate is { } own
            && CertificateSubject.Read(own.SubjectName.RawData).Name is { Length: > 0 } user)
        {
            throw new IOException(
                $"cert has non empty Common Name ({user}): {file}. All clients of the proxy would act as this user: "
                + "give it a certificate without one");
        }
    }

    private static string? FileOf(ParseResult flags, string name) =>
        flags.GetValue<string?>(name) is { Length: > 0 } path ? path : null;

    /// <summary>Null for zero. .NET pings once a second at most.</summary>
    private TimeSpan? ReadPingTime(ParseResult flags, string name) => ReadDuration(flags, name) is { Ticks: > 0 } time
        ? TimeSpan.FromSeconds(Math.Max(1, time.TotalSeconds))
        : null;

    private TimeSpan ReadDuration(ParseResult flags, string name) =>
        flags.ReadDuration((Option<string>)_start.Options.Single(option => option.Name == name));
}
