using Keelson.Tools.Machines;

namespace Keelson.Cli.Commands;

/// <summary><c>keelson kubeconfig</c>: an administrator's kubeconfig that works on another machine.</summary>
internal static class KubeconfigCommand
{
    public static Command Create()
    {
        Option<string> directory = Define.DataDirectory();
        var server = Define.Flag<string?>(
            "--server", "Address at which the other machine reaches a master (HOST:PORT). Defaults to this master's.");
        var command = new Command("kubeconfig", "Print an administrator's kubeconfig (run on a master)")
        {
            directory, server,
        };
        command.SetAction((flags, _) => ToolRunner.RunOnClusterAsync(
            () => ClusterAccess.PrintKubeconfigAsync(flags.FindDataDirectory(directory), flags.GetValue(server))));
        return command.WithExamples("""
            # Print a kubeconfig with this master's address
            keelson kubeconfig

            # Print one for a name, a load balancer or a tunnel that leads to a master
            keelson kubeconfig --server cluster.example.com:6443
            """);
    }
}
