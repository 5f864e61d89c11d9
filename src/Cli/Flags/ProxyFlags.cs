using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Net;
using System.Net.Sockets;
using Keelson.Base.Codec;
using Keelson.Base.Net;
using Keelson.EtcdServer.Logging;
using Keelson.EtcdServer.Proxies;
using Keelson.StoreServer.Logging;
using Keelson.Tools.Migration;
using Microsoft.Extensions.Logging;

namespace Keelson.Cli.Flags;

/// <summary>What etcd's gateway and its gRPC proxy share: where they listen, and where the members are.</summary>
internal sealed class ProxyFlags
{
    private readonly Option<string> _listen =
        Define.Text("--listen-addr", "127.0.0.1:23790", "HOST:PORT to listen on.");

    private readonly Option<string[]> _endpoints = new("--endpoints")
    {
        Description = "Comma-separated endpoints of the store.",
        DefaultValueFactory = static _ => ["127.0.0.1:2379"],
    };

    private readonly Option<string> _domain =
        Define.Text("--discovery-srv", "", "Discover endpoints from this domain's SRV records.");

    private readonly Option<string> _name = Define.Text("--discovery-srv-name", "", "Suffix of the SRV service name.");

    private readonly Option<bool> _isInsecure =
        Define.Flag<bool>("--insecure-discovery", "Accept discovered members without a certificate for the domain.");

    public static Option<string> Duration(string name, string initial, string description) => Define.Text(
        name, initial, description)
        .AcceptingDuration(static duration => duration >= TimeSpan.Zero, "a duration such as 500ms, 30s or 1m");

    /// <summary>Creates the command with the subcommand "start", as in etcd.</summary>
    public Command Create(string name, string description, Command start)
    {
        start.AddFlags(HelpGroup.Common, _listen, _endpoints, _domain, _name, _isInsecure);
        return new Command(name, description) { start }.TakingLastValues();
    }

    /// <summary>Runs a proxy until a signal comes.</summary>
    public static Task<int> RunAsync(bool isDebug, Func<ILogger, CancellationToken, Task<IAsyncDisposable>> start) =>
        ToolRunner.RunAsync(async () =>
        {
            var signals = new StopSignals();
            await using var output = LogTargets.Open(["stderr"], null, TimeProvider.System);
            using var logger = new JsonLineLogger(output, isDebug ? "debug" : "info", "Proxy", TimeProvider.System);
            await using IAsyncDisposable proxy = await start(logger, signals.Token);
            logger.LogWarnings(Systemd.NotifyReady());
            await signals.Received;
        });

    /// <exception cref="IOException">The flag's value is not an address.</exception>
    public IPEndPoint ReadListen(ParseResult flags) => ReadAddress(_listen.Name, flags.GetRequiredValue(_listen));

    /// <exception cref="IOException">An endpoint is not an address, or the DNS names none.</exception>
    public async Task<IReadOnlyList<ProxyTarget>> FindTargetsAsync(
        ParseResult flags, string? caFile, bool isSecure, ILogger logger, CancellationToken stopping)
    {
        if (flags.GetRequiredValue(_domain) is { Length: > 0 } domain)
        {
            var discovery = new ProxyDiscovery(domain, flags.GetRequiredValue(_name))
            {
                IsInsecure = flags.GetValue(_isInsecure),
                AuthorityFile = caFile,
            };
            return await discovery.FindAsync(logger, stopping);
        }

        return
        [
            .. flags.GetRequiredValue(_endpoints).SelectMany(static list => list.Split(','))
                .Select(text => new ProxyTarget(ServerAddress.ReadEndpoint(text.Trim(), isSecure))),
        ];
    }

    /// <summary>As in Go, no host stands for all addresses.</summary>
    [SuppressMessage("Usage", "VSTHRD002", Justification = "Flags are read before anything else runs.")]
    private static IPEndPoint ReadAddress(string flag, string text)
    {
        int colon = text.LastIndexOf(':');
        string host = IPText.Expand(text[..Math.Max(colon, 0)]);
        if (colon < 0 || host.Contains('/', StringComparison.Ordinal)
            || !ushort.TryParse(text[(colon + 1)..], NumberStyles.None, null, out ushort port))
        {
            throw new IOException($"{flag} takes host:port, such as 127.0.0.1:23790, not \"{text}\"");
        }

        try
        {
            IPAddress address = host.Length == 0
                ? IPAddress.Any
                : HostAddresses.ResolveAsync(host, CancellationToken.None).GetAwaiter().GetResult()
                    .MinBy(static each => each.AddressFamily)!;
            return new IPEndPoint(address, port);
        }
        catch (SocketException exception)
        {
            throw new IOException($"{flag}: {host} has no address ({exception.Message})", exception);
        }
    }
}
