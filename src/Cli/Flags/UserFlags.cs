using Keelson.Client.Connections;
using Keelson.Client.History;
using Keelson.Machines.Status;

namespace Keelson.Cli.Flags;

/// <summary>The flags of commands that act with the caller's kubeconfig, as kubectl names them.</summary>
internal sealed class UserFlags
{
    /// <summary>A person is waiting, so a dead connection has to be noticed soon.</summary>
    private static readonly TimeSpan KeepAlive = TimeSpan.FromSeconds(10);

    private readonly Option<string?> _kubeconfig = Define.File(
        "--kubeconfig", "Path to a kubeconfig. Defaults to $KUBECONFIG, ~/.kube/config, or this master's.");

    private readonly Option<string?> _context = Define.Flag<string?>("--context", "Context of the kubeconfig to use.");

    public IEnumerable<Option> All => [_kubeconfig, _context];

    /// <exception cref="FormatException">The configuration is invalid, or there is none.</exception>
    public ServerAccess Read(ParseResult flags) =>
        ConfigurationFiles.ReadKubeconfig(flags.GetValue(_kubeconfig) ?? FindOwn(), flags.GetValue(_context));

    /// <summary>For commands that are pasted into the same shell: they need only the flags that were typed.</summary>
    public UndoCommand RepeatCluster(ParseResult flags) =>
        new((flags.GetValue(_kubeconfig) ?? FindOwn()) is { } file ? [file] : [], flags.GetValue(_context));

    /// <summary>For commands that are pasted into any shell, also after the current context has changed.</summary>
    public UndoCommand PinCluster(ParseResult flags)
    {
        (string[] files, string? context) =
            ConfigurationFiles.Locate(flags.GetValue(_kubeconfig) ?? FindOwn(), flags.GetValue(_context));
        return new(files, context);
    }

    public static HttpConnection Connect(ServerAccess access) =>
        ServerConnector.Connect(access, UserAgent.Default, TimeProvider.System, KeepAlive);

    /// <summary>Null if the user has a kubeconfig, or this machine is no master.</summary>
    private static string? FindOwn()
    {
        if (ConfigurationFiles.HasDefault())
        {
            return null;
        }

        string own = Path.Combine(
            DataDirectories.Choose(Define.DefaultDataDirectory, isDefault: true), "admin.kubeconfig");
        return File.Exists(own) ? own : null;
    }
}
