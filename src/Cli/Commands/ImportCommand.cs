using Keelson.Tools.Migration;

namespace Keelson.Cli.Commands;

/// <summary>
/// <c>keelson import</c>: takes over what an etcd has, from the running server, its data directory or a backup, into a
/// new data directory or into a running server.
/// </summary>
internal static class ImportCommand
{
    private static readonly Argument<string?> Source = new("source")
    {
        Description = "Snapshot, or data directory of a stopped etcd. Defaults to the server at --endpoints.",
        Arity = ArgumentArity.ZeroOrOne,
    };

    private static readonly Option<string?> Endpoints = new("--endpoints")
    {
        Description = "Comma-separated endpoints of the source server.",
        DefaultValueFactory = static _ => ServerFlags.EtcdctlVariable("endpoints"),
    };

    private static readonly Option<string?> DataDirectory =
        Define.Folder("--data-dir", "Import into this new data directory, with all revisions.");

    private static readonly Option<string?> Target =
        Define.Flag<string?>("--to", "Import the latest values and the leases into this running server.");

    private static readonly Option<bool> SkipHashCheck =
        Define.Flag<bool>("--skip-hash-check", "Accept a snapshot without a checksum.");

    private static readonly Option<string?> WalDirectory =
        Define.Folder("--wal-dir", "Directory of the stopped etcd's log, if etcd was started with --wal-dir.");

    public static Command Create()
    {
        var source = new ServerFlags("");
        var target = new ServerFlags("dest-");
        var keys = new MirrorFlags();
        var command = new Command("import", "Import keys and leases from etcd")
        {
            Source, Endpoints, DataDirectory, Target, SkipHashCheck, WalDirectory,
        };
        source.AddTo(command);
        target.AddTo(command);
        keys.AddTo(command);
        command.Validators.Add(Check);
        command.SetAction((flags, _) => ToolRunner.RunAsync(stop =>
        {
            string? file = flags.GetValue(Source);
            var import = new ImportRun(
                file, file is null ? source.Read(flags, flags.GetRequiredValue(Endpoints)!) : null)
            {
                SkipsChecksum = flags.GetValue(SkipHashCheck),
                WalDirectory = flags.GetValue(WalDirectory) ?? "",
            };
            return flags.GetValue(DataDirectory) is { } directory
                ? import.RestoreAsync(directory, stop)
                : import.CopyAsync(target.Read(flags, flags.GetRequiredValue(Target)!), keys.Read(flags), stop);
        }));
        return command.WithExamples("""
            # Import a running etcd, with its history
            keelson import --endpoints 127.0.0.1:2379 --data-dir data/store

            # Copy a snapshot into a running server
            keelson import snapshot.db --to 127.0.0.1:2379
            """);
    }

    private static void Check(CommandResult result)
    {
        if (result.GetValue(DataDirectory) is null == result.GetValue(Target) is null)
        {
            result.AddError("say where to import: --data-dir DIRECTORY (a new one) or --to URL (a running server)");
        }

        // The default comes from the environment, and an explicit argument overrides it.
        bool isNamed = result.GetResult(Endpoints) is { Implicit: false };
        bool hasFile = result.GetValue(Source) is not null;
        if (hasFile == isNamed && (hasFile || result.GetValue(Endpoints) is null))
        {
            result.AddError("say what to import: --endpoints URL, a backup, or a data directory of etcd");
        }
    }
}
