using System.CommandLine;
using Keelson.Cli.Flags;
using Keelson.Cli.Help;
using Keelson.Cli.Output;
using Keelson.Client;
using Keelson.Etcd.Client;
using Keelson.Hosting.Flags;
using Keelson.Hosting.Keys;
using Keelson.Hosting.Machines;
using Keelson.Hosting.Stores;

namespace Keelson.Cli.Commands;

/// <summary><c>keelson rotate</c>: replaces keys on all masters while they serve.</summary>
internal static class RotateCommand
{
    private const string AfterCAs = """
        The cluster has new CAs and a new key for tokens. What the old ones have signed no longer works:
          kubeconfigs  this master's admin.kubeconfig is current; `keelson kubeconfig` prints one for elsewhere
          users        their certificates, and copied tokens of service accounts, must be issued again
          backups      older ones have the old keys: make a new one with `keelson backup`
        """;

    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(10);

    public static Command Create() =>
        new("rotate", "Replace keys while the cluster runs (run on a master)") { OfCAs(), OfSecretsKey() };

    private static Command OfCAs()
    {
        var restarts = Define.Flag<bool>("--restart-pods", "Give workloads whose pods have a token a rolling restart.");
        var force = Define.Flag<bool>("--force", "Leave old pods, kubelets and nodes that are not ready behind.");
        var command = new Command("cas", "Replace all CAs and the key of service account tokens") { restarts, force };
        return Complete(command, RotationKind.CAs, AfterCAs, flags =>
            (flags.GetValue(restarts) ? RotationChoices.RestartPods : RotationChoices.None)
            | (flags.GetValue(force) ? RotationChoices.Force : RotationChoices.None))
            .WithExamples("""
                # Make the credentials of a removed machine useless. It begins only if all masters run.
                # Then it cannot be cancelled: the cluster works at every step, and a repetition goes on
                keelson rotate cas --restart-pods
                """);
    }

    private static Command OfSecretsKey() => Complete(
        new Command("secrets-key", "Encrypt all Secrets with a new key; this also turns encryption on"),
        RotationKind.SecretsKey,
        "All Secrets are encrypted with the new key.",
        static _ => RotationChoices.None);

    private static Command Complete(
        Command command, RotationKind kind, string done, Func<ParseResult, RotationChoices> readChoices)
    {
        Option<string> directory = Define.DataDirectory();
        Option<string> timeout = Define.Duration("--timeout", "10m", "How long to wait for each step.");
        command.Add(directory);
        command.Add(timeout);
        command.SetAction((flags, _) => ToolRunner.RunOnClusterAsync(async () =>
        {
            var wait = new RotationWait(ProcessHost.Console, flags.ReadDuration(timeout), CancellationToken.None);
            await RunAsync(flags.FindDataDirectory(directory, isRemoving: true), kind, readChoices(flags), wait);
            await Console.Out.WriteLineAsync(done);
        }));
        return command;
    }

    private static async Task RunAsync(string directory, RotationKind kind, RotationChoices choices, RotationWait wait)
    {
        IReadOnlyList<string> flags = ReadFlags(directory, kind);
        StoreConnection[] contacts = StoreConnection.Open(directory, flags, RequestTimeout);
        try
        {
            var responses = await Task.WhenAll(contacts.Select(static contact => contact.ReadStatusAsync()));
            StoreConnection contact = contacts.Zip(responses).FirstOrDefault(static each => each.Second.IsOK).First
                ?? throw new IOException("the store does not respond: `keelson status` shows what to do");
            var store = new EtcdClient(contact.Channel, new EtcdCallOptions { Timeout = RequestTimeout });
            await new KeyRotation(new RotationStore(store), wait, directory)
            {
                Connect = () => ApiClient.FromKubeconfig(Path.Combine(directory, "admin.kubeconfig")),
                ListMasters = () => MasterNames.ListAsync(directory, store, TimeProvider.System),
                Choices = choices,
            }.RunAsync(kind);
        }
        finally
        {
            Array.ForEach(contacts, static contact => contact.Dispose());
        }
    }

    private static IReadOnlyList<string> ReadFlags(string directory, RotationKind kind)
    {
        if (MachineDirectory.Read(directory) is { IsMaster: false } node)
        {
            throw new IOException(
                $"{directory} belongs to the node {node.Name}: run this on a master, such as {node.Servers[0]}");
        }

        IReadOnlyList<string> flags = MachineDirectory.ReadFlags(directory);
        return kind == RotationKind.SecretsKey && FlagLine.Find(flags, EncryptionFlags.FileFlag) is { } file
            ? throw new IOException($"this cluster has its keys in {file}: rotate them there, as in Kubernetes")
            : flags;
    }
}
