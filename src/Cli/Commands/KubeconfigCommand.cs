using System.CommandLine;
using System.Security.Cryptography.X509Certificates;
using Keelson.Cli.Flags;
using Keelson.Cli.Help;
using Keelson.Cli.Output;
using Keelson.Client.Connections;
using Keelson.Hosting.Machines;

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
        command.SetAction((flags, _) =>
            ToolRunner.RunOnClusterAsync(() => RunAsync(flags.FindDataDirectory(directory), flags.GetValue(server))));
        return command.WithExamples("""
            # Print a kubeconfig with this master's address
            keelson kubeconfig

            # Print one for a name, a load balancer or a tunnel that leads to a master
            keelson kubeconfig --server cluster.example.com:6443
            """);
    }

    private static async Task RunAsync(string directory, string? server)
    {
        if (MachineDirectory.Read(directory) is { IsMaster: false } node)
        {
            throw new IOException(
                $"{directory} belongs to the node {node.Name}: run this on a master, such as {node.Servers[0]}");
        }

        Uri own = ConfigurationFiles.ReadKubeconfig(Path.Combine(directory, "admin.kubeconfig"), null).Server;
        string address = server is null
            ? VirtualIP.Choose($"{own.Host}:{own.Port}", MachineDirectory.ReadFlags(directory))
            : ServerList.Parse(server) is [var only] ? only
            : throw new FormatException($"a kubeconfig has one server, and --server names several: {server}");
        string certificate = await File.ReadAllTextAsync(Path.Combine(directory, "pki", "admin.crt"));
        string key = await File.ReadAllTextAsync(Path.Combine(directory, "pki", "admin.key"));
        await Console.Out.WriteAsync(ClusterInfo.Read(directory).KubeconfigFor(address, certificate, key));
        using var parsed = X509Certificate2.CreateFromPem(certificate);
        await Console.Error.WriteLineAsync(
            $"Whoever has this controls the cluster until {parsed.NotAfter.ToUniversalTime():yyyy-MM-dd}.");
        if (server is null && own.IsLoopback)
        {
            await Console.Error.WriteLineAsync(
                $"No other machine reaches {address}. Start `keelson up` with --bind-address 0.0.0.0, or run "
                + $"`ssh -L {own.Port}:{address} {Define.MachineName}` there.");
        }
    }
}
