using Keelson.Machines.Keys;
using Keelson.Tools.Machines;

namespace Keelson.Cli.Commands;

/// <summary><c>keelson rotate</c>: replaces keys while the cluster serves.</summary>
internal static class RotateCommand
{
    private const string AfterCAs = """
        The cluster has new CAs and a new key for tokens. What the old ones have signed no longer works:
          kubeconfigs  this master's admin.kubeconfig is current; `keelson kubeconfig` prints one for elsewhere
          users        their certificates, and copied tokens of service accounts, must be issued again
          backups      older ones have the old keys: make a new one with `keelson backup`
        """;

    public static Command Create() => new("rotate", "Replace keys while the cluster runs (run on a master)")
    {
        OfCAs(), OfSecretsKey(), OfWireGuardKeys(),
    };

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

    private static Command OfWireGuardKeys() => Complete(
        new Command("wireguard-keys", "Let every node replace its keys for --pod-network wireguard"),
        "All nodes that are ready have new WireGuard keys.",
        static (_, directory, wait) => LocalRotation.RunWireGuardAsync(directory, wait));

    private static Command Complete(
        Command command, RotationKind kind, string done, Func<ParseResult, RotationChoices> readChoices) => Complete(
        command, done, (flags, directory, wait) => LocalRotation.RunAsync(directory, kind, readChoices(flags), wait));

    private static Command Complete(Command command, string done, Func<ParseResult, string, RotationWait, Task> rotate)
    {
        Option<string> directory = Define.DataDirectory();
        Option<string> timeout = Define.Duration("--timeout", "10m", "How long to wait for each step.");
        command.Add(directory);
        command.Add(timeout);
        command.SetAction((flags, _) => ToolRunner.RunOnClusterAsync(async () =>
        {
            var wait = new RotationWait(ProcessHost.Console, flags.ReadDuration(timeout), CancellationToken.None);
            await rotate(flags, flags.FindDataDirectory(directory, isRemoving: true), wait);
            await Console.Out.WriteLineAsync(done);
        }));
        return command;
    }
}
