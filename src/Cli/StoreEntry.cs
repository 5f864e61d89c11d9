using Keelson.Cli.Commands;

namespace Keelson.Cli;

/// <summary>
/// The ways to start the store, for both executables. Nothing here may lead to another command, because the native
/// compiler would put that into <c>keelson-store</c>.
/// </summary>
internal static class StoreEntry
{
    /// <summary>All of <c>keelson-store</c>. Under the name etcd or etcdctl, it acts as <c>keelson</c> does.</summary>
    public static async Task<int> RunAloneAsync(string[] args)
    {
        CommandEntry.PrepareProcess();
        string program = StoreCommand.ReadProgramPath();
        if (!StoreCommand.IsEtcd(program) && !HealthCommand.IsEtcdctl(program))
        {
            args = [StoreCommand.Name, .. args];
        }

        return await TryRunAsync(program, args) ?? await CommandEntry.RunAsync(SubcommandOrder.Parse(
            CommandEntry.RootOf(StoreCommand.Create(), GatewayCommand.Create(), GrpcProxyCommand.Create()), args));
    }

    /// <summary>Runs the server, or the stand-in for etcdctl. Null if the arguments name a command.</summary>
    /// <param name="program">The path by which the program was started.</param>
    public static async Task<int?> TryRunAsync(string program, string[] args)
    {
        if (HealthCommand.IsEtcdctl(program))
        {
            return await HealthCommand.RunAsEtcdctlAsync(args);
        }

        // etcd's flags follow the syntax of Go's flag package, so the store's own parser reads them.
        if (StoreCommand.FindFlags(program, args) is not { } flags)
        {
            return null;
        }

        int exitCode = await StoreCommand.RunAsync(flags);
        if (exitCode == ExitCode.Success && StoreCommand.IsEtcd(program))
        {
            StopSignals.Reraise();
        }

        return exitCode;
    }
}
