using System.Net;
using System.Security.Cryptography;
using Keelson.Client;
using Keelson.Hosting.ControlPlane;
using Keelson.Hosting.Local;
using Keelson.Hosting.Local.Life;
using Keelson.NodeAgent.Runtime;
using Keelson.Tools.Serving;
using Keelson.Tools.Setup;

namespace Keelson.Cli.Commands;

/// <summary><c>keelson up</c>: runs a master, and a node, in one process.</summary>
internal static class UpCommand
{
    public static Command Create()
    {
        var command = new Command("up", "Start a Kubernetes cluster in one process");
        UpFlags.AddTo(command);
        command.SetAction((flags, _) => RunAsync(flags, joined: null));
        return command.WithExamples("""
            # Start a cluster with three simulated nodes
            keelson up

            # Run real containers, and let other machines join
            keelson up --container-runtime-endpoint /run/containerd/containerd.sock --bind-address 0.0.0.0
            """);
    }

    /// <param name="joined">The settings of a master that has joined; null for a first master.</param>
    public static async Task<int> RunAsync(ParseResult flags, MachineSettings? joined)
    {
        try
        {
            if (joined is null)
            {
                // Whether the store is external is known only later, when the master asks again.
                MachineLife.In(UpFlags.ReadSettings(flags).DataDirectory)
                    .Settle(new MachineCommand.Up(HasOwnStore: false), Console.Error.WriteLine);
                flags = UpFlags.WithOwnDefaults(flags);
            }

            MachineSettings settings = joined ?? ReadSettings(flags);
            var stored = new SettingsFlags(flags, settings.DataDirectory, MachineRole.Master);
            ControlPlaneOptions options = UpFlags.Read(stored.Effective, settings) with
            {
                Settings = stored.Describe(other => UpFlags.Validate(other, UpFlags.Read(other, settings))),
            };
            if (UpFlags.Validate(stored.Effective, options) is { } error)
            {
                await Console.Error.WriteLineAsync(error);
                return ExitCode.Usage;
            }

            if (MachineLife.In(options.DataDirectory).Read().IsDrill)
            {
                // A drill may share the real cluster's backup folder, where a restore would pick the drill's backups.
                options = options with { Backups = null, ContinuousBackup = null, KeyedBackups = null };
                if (options.Node is { } node)
                {
                    // The restored Services have the real balancers' addresses until a controller takes those away.
                    options = options with { Node = node with { Network = node.Network with { Announces = false } } };
                }
            }

            var peer = new IPEndPoint(options.Listen.Address, options.PeerPort);
            return await HeldMachine.TryRunAsync(options.DataDirectory, peer)
                ?? await MasterRunner.RunAsync(ForcedStart.ApplyTo(options));
        }
        catch (Exception exception) when (exception is IOException or FormatException or UnauthorizedAccessException
            or RuntimeException or CryptographicException or ApiException)
        {
            await Console.Error.WriteLineAsync(StartFailure.Describe(exception, "--api-port chooses another port"));
            return ExitCode.Failure;
        }
    }

    /// <summary>The start arguments have only the typed flags, since the next start reads the file again.</summary>
    private static MachineSettings ReadSettings(ParseResult flags)
    {
        MachineSettings settings = UpFlags.ReadSettings(flags);
        string[] typed = Environment.GetCommandLineArgs()[1..];
        return settings with
        {
            StartArguments = FlagSet.Parse(typed[1..])
                .ToStartArguments(typed[0], settings.DataDirectory, flags.CommandResult.Command.Options),
        };
    }
}
