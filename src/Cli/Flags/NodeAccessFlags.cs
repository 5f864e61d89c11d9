using Keelson.Hosting;

namespace Keelson.Cli.Flags;

/// <summary>How a node gets into its cluster and stays there. The names are those of the kubelet's flags.</summary>
internal sealed class NodeAccessFlags
{
    public const string Bootstrap = "--bootstrap-kubeconfig";

    private readonly Option<string?> _bootstrap = Define.Flag<string?>(
        Bootstrap, "Kubeconfig with a bootstrap token, used to write --kubeconfig if that is missing or expired.")
        .AsPath(PathKind.OptionalFile);

    private readonly Option<bool> _rotates = Define.Flag<bool>(
        "--rotate-certificates", "Renew the bootstrapped client certificate before it expires.")
        .WithDefault(true);

    public void AddTo(Command command) => command.AddFlags(HelpGroup.Node, _bootstrap, _rotates);

    public NodeHostOptions Read(ParseResult flags, NodeHostOptions options) =>
        options.Access.Kubeconfig is null && flags.GetValue(_bootstrap) is not null
            ? throw new FormatException($"{Bootstrap} needs --kubeconfig, the path of the file that it writes")
            : options with
            {
                BootstrapKubeconfig = flags.GetValue(_bootstrap),
                RotatesCertificates = flags.GetValue(_rotates),
            };
}
