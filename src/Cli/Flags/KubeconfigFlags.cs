using Keelson.Client;
using Keelson.Client.Failover;
using Microsoft.Extensions.Logging;

namespace Keelson.Cli.Flags;

/// <summary>The options of commands that work at an API server, as Kubernetes' programs name them.</summary>
/// <param name="manager">Names the command in managedFields.</param>
internal sealed class KubeconfigFlags(string manager)
{
    private readonly Option<string?> _kubeconfig =
        Define.File("--kubeconfig", "Path to a kubeconfig. Defaults to $KUBECONFIG or ~/.kube/config.");

    private readonly Option<string> _servers = Define.Flag<string>(
        "--server", "Comma-separated API servers (HOST:PORT) to fail over between. Overrides the kubeconfig.")
        .Accepting(AreServers, "HOST, HOST:PORT or https://HOST:PORT, comma-separated");

    private readonly Option<string> _level = Define.LogLevel();

    public void AddTo(Command command) => command.AddFlags(HelpGroup.Common, _kubeconfig, _servers, _level);

    public string LogLevelOf(ParseResult flags) => flags.GetRequiredValue(_level);

    public ClientOptions Read(ParseResult flags, ILogger logger) => new()
    {
        Kubeconfig = flags.GetValue(_kubeconfig),
        Servers = new ApiServers(flags.GetValue(_servers) ?? ""),
        Logger = logger,
    };

    /// <exception cref="FormatException">The configuration is invalid, or there is none.</exception>
    public ApiClient Connect(ClientOptions access) => ApiClient.Connect(access).WithFieldManager(manager);

    private static bool AreServers(string text) =>
        text.Length > 0 && Define.FindError(() => new ApiServers(text)) is null;
}
