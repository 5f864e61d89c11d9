using System.CommandLine;
using Keelson.Client;

namespace Keelson.Cli.Tools;

/// <summary>The options of commands that work at an API server, as Kubernetes' programs name them.</summary>
/// <param name="manager">Names the command in managedFields.</param>
internal sealed class ClusterOptions(string manager)
{
    private readonly Option<string?> _kubeconfig = new("--kubeconfig")
    {
        Description = "The API server and the credentials for it; otherwise KUBECONFIG or ~/.kube/config.",
    };

    private readonly Option<string> _level = RoleOptions.LogLevel();

    public void AddTo(Command command)
    {
        command.Add(_kubeconfig);
        command.Add(_level);
    }

    public string LogLevelOf(ParseResult flags) => flags.GetRequiredValue(_level);

    /// <exception cref="FormatException">The configuration has a mistake, or there is none.</exception>
    public ApiClient Connect(ParseResult flags) =>
        ApiClient.FromKubeconfig(flags.GetValue(_kubeconfig)).WithFieldManager(manager);

    /// <inheritdoc cref="Connect"/>
    public ApiClient ConnectAs(string user, ParseResult flags) =>
        ApiClient.FromKubeconfigAs(user, flags.GetValue(_kubeconfig)).WithFieldManager(manager);
}
