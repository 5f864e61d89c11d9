using System.CommandLine;
using Keelson.Base.Identity;
using Keelson.Cli.Flags;
using Keelson.Cli.Output;
using Keelson.Store;

namespace Keelson.Cli.Commands;

/// <summary>
/// <c>keelson store hashkv</c>: the hash of a stopped store's history, as etcd and our server compute it. Opens the
/// directory as the server does, so changes that are only in the log are included.
/// </summary>
internal static class HashKVCommand
{
    public static Command Create()
    {
        var directory = new Argument<string>("data-dir") { Description = "Data directory of a stopped store." };
        var revision = Define.Flag<long>("--rev", "Last revision to hash; 0 for the latest.")
            .Between(0, long.MaxValue, "a revision");
        var command = new Command("hashkv", "Print the hash of a stopped store's key history") { directory, revision };
        command.SetAction((result, _) => ToolRunner.RunAsync(
            () => RunAsync(result.GetRequiredValue(directory), new Revision(result.GetValue(revision)))));
        return command;
    }

    private static async Task<int> RunAsync(string directory, Revision revision)
    {
        ToolRunner.RequireStore(directory);
        await using KeyValueStore store = KeyValueStore.Open(directory, new StoreOptions().SurvivingFailure());
        HistoryHash hash = await store.HashAsync(revision);
        await Console.Out.WriteLineAsync(
            $"{hash.Hash}, revision {hash.HashRevision}, compact revision {hash.CompactRevision}");
        return ExitCode.Success;
    }
}
