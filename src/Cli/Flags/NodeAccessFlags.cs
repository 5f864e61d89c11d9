using System.CommandLine;
using Keelson.Hosting;

namespace Keelson.Cli.Flags;

/// <summary>How a node gets into its cluster and stays there. The names are those of the kubelet's flags.</summary>
internal sealed class NodeAccessFlags
{
    public const string Bootstrap = "--bootstrap-kubeconfig";

    private readonly Option<string?> _bootstrap = Define.Flag<string?>(
        Bootstrap,
        "A kubeconfig with a bootstrap token. If --kubeconfig is missing or its certificate has run out, "
        + "the node asks for a certificate with it and writes that file.");

    private readonly Option<bool> _rotates = Define.Flag<bool>(
        "--rotate-certificates", "Renews a certificate that the node got that way before it runs out.")
        .WithDefault(true);

    public void AddTo(Command command)
    {
        command.Add(_bootstrap);
        command.Add(_rotates);
    }

    public NodeHostOptions Read(ParseResult flags, NodeHostOptions options) =>
        options.Access.Kubeconfig is null && flags.GetValue(_bootstrap) is not null
            ? throw new FormatException($"{Bootstrap} needs --kubeconfig, the path of the file that it writes")
            : options with
            {
                BootstrapKubeconfig = flags.GetValue(_bootstrap),
                RotatesCertificates = flags.GetValue(_rotates),
            };
}
