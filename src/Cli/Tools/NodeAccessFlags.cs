using System.CommandLine;
using Keelson.Cli.ControlPlane;
using Keelson.Client;
using Keelson.Client.Failover;
using Keelson.NodeAgent;

namespace Keelson.Cli.Tools;

/// <summary>How a node gets into its cluster and stays there. The names are those of the kubelet's flags.</summary>
/// <param name="name">The flag with the node's name.</param>
/// <param name="data">The flag with the node's directory.</param>
internal sealed class NodeAccessFlags(Option<string> name, Option<string> data)
{
    public const string Bootstrap = "--bootstrap-kubeconfig";

    private readonly Option<string?> _bootstrap = new(Bootstrap)
    {
        Description = "A kubeconfig with a bootstrap token. If --kubeconfig is missing or its certificate has run out, "
            + "the node asks for a certificate with it and writes that file.",
    };

    private readonly Option<bool> _rotates = new("--rotate-certificates")
    {
        Description = "Renews a certificate that the node got that way before it runs out.",
        DefaultValueFactory = static _ => true,
    };

    public void AddTo(Command command)
    {
        command.Add(_bootstrap);
        command.Add(_rotates);
    }

    /// <summary>Returns when the node has credentials, and knows the masters that it knew before.</summary>
    public async Task PrepareAsync(ParseResult flags, ClientOptions access, CancellationToken stop)
    {
        if (access.Kubeconfig is null && flags.GetValue(_bootstrap) is not null)
        {
            throw new FormatException($"{Bootstrap} needs --kubeconfig, the path of the file that it writes");
        }

        MastersOf(flags, access).Read();
        await (CredentialsOf(flags, access)?.PrepareAsync(stop) ?? Task.CompletedTask);
    }

    /// <summary>Follows the masters and renews the certificate, until it is cancelled.</summary>
    /// <param name="flags">The values.</param>
    /// <param name="session">The node's.</param>
    /// <param name="watcher">May be allowed to watch endpoint slices.</param>
    /// <param name="stop">Ends it.</param>
    public async Task KeepAsync(ParseResult flags, ClusterSession session, ApiClient watcher, CancellationToken stop)
    {
        var follower = new ServerFollower(session.Access, session.Client)
        {
            Watcher = watcher,
            Changed = MastersOf(flags, session.Access).Write,
        };
        NodeCredentials? credentials = flags.GetValue(_rotates) ? CredentialsOf(flags, session.Access) : null;
        await await Task.WhenAny(
            follower.RunAsync(stop),
            credentials?.RenewAsync(session.Client, stop) ?? Task.Delay(Timeout.InfiniteTimeSpan, stop));
    }

    private MastersFile MastersOf(ParseResult flags, ClientOptions access) =>
        new(MastersFile.PathIn(flags.GetRequiredValue(data)), access);

    private NodeCredentials? CredentialsOf(ParseResult flags, ClientOptions access) => access.Kubeconfig is null
        ? null
        : new NodeCredentials(flags.GetRequiredValue(name), access, flags.GetValue(_bootstrap));
}
