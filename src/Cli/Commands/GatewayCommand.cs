using Keelson.EtcdServer.Proxies;

namespace Keelson.Cli.Commands;

/// <summary><c>keelson gateway start</c>: etcd's TCP gateway, with its flags.</summary>
internal static class GatewayCommand
{
    public const string Name = "gateway";

    public static Command Create()
    {
        var shared = new ProxyFlags();
        var caFile =
            Define.Flag<string?>("--trusted-ca-file", "CA bundle for verifying members discovered through DNS.");
        Option<string> retryDelay =
            ProxyFlags.Duration("--retry-delay", "1m", "How long an unreachable member is tried last.");
        var start = new Command("start", "Start the gateway") { caFile, retryDelay };
        start.SetAction((flags, _) => ProxyFlags.RunAsync(isDebug: false, async (logger, stopping) =>
        {
            IReadOnlyList<ProxyTarget> targets =
                await shared.FindTargetsAsync(flags, flags.GetValue(caFile), isSecure: false, logger, stopping);
            return targets.FirstOrDefault(static target => target.Url.Port < 0) is { } socket
                ? throw new IOException($"--endpoints takes host:port, not \"{socket.Url}\"")
                : await TcpGateway.StartAsync(
                    shared.ReadListen(flags), targets, flags.ReadDuration(retryDelay), logger);
        }));
        return shared.Create(Name, "Forward TCP connections to a store's members", start);
    }
}
