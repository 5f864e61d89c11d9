using Keelson.EtcdServer.Mirroring;
using Keelson.Tools.Migration;
using Keelson.Tools.Progress;

namespace Keelson.Cli.Commands;

/// <summary>
/// <c>keelson mirror</c>: keeps one running server equal to another; each can be etcd. Flags are those of
/// <c>etcdctl make-mirror</c>.
/// </summary>
internal static class MirrorCommand
{
    private static readonly Argument<string> Destination = new("destination") { Description = "Endpoint to copy to." };

    private static readonly Option<string> Endpoints = new("--endpoints")
    {
        Description = "Comma-separated endpoints of the source server.",
        DefaultValueFactory = static _ => ServerFlags.EtcdctlVariable("endpoints") ?? "127.0.0.1:2379",
    };

    private static readonly Option<long> Revision = Define.Flag<long>(
        "--rev", "Revision to start from. The destination must have all earlier changes.")
        .Between(0, long.MaxValue, "a revision");

    private static readonly Option<bool> KeepsRevisions = Define.Flag<bool>(
        "--keep-revisions", "Preserve the source's revisions if the destination is a copy of it.")
        .WithDefault(true);

    private static readonly Option<bool> CopiesUsers = Define.Flag<bool>(
        "--users", "Also mirror users and roles, without passwords. Deletes all others at the destination.");

    public static Command Create()
    {
        var source = new ServerFlags("");
        var target = new ServerFlags("dest-");
        var keys = new MirrorFlags();
        var command = new Command("mirror", "Continuously copy one store to another")
        {
            Destination, Endpoints, Revision, KeepsRevisions, CopiesUsers,
        };
        source.AddTo(command);
        target.AddTo(command);
        keys.AddTo(command);
        command.SetAction((flags, _) => ToolRunner.RunAsync(() => RunAsync(
            source.Read(flags, flags.GetRequiredValue(Endpoints)),
            target.Read(flags, flags.GetRequiredValue(Destination)),
            keys.Read(flags) with
            {
                Start = flags.GetValue(Revision),
                KeepsRevisions = flags.GetValue(KeepsRevisions),
            },
            flags.GetValue(CopiesUsers))));
        return command.WithExamples("""
            # Mirror the keys under /app/ until Ctrl+C
            keelson mirror --endpoints 10.0.0.1:2379 --prefix /app/ 10.0.0.2:2379
            """);
    }

    private static async Task RunAsync(
        ServerAddress source, ServerAddress target, MirrorOptions options, bool copiesUsers)
    {
        var signals = new StopSignals();
        var run = new MirrorRun(
            source, target, options with { Progress = new MirrorProgressWriter(Console.Error, TimeProvider.System) })
        {
            CopiesUsers = copiesUsers,
        };
        MirrorProgress end = await run.RunAsync(signals.Received);
        await Console.Out.WriteLineAsync($"{target} has everything up to revision {end.Revision} of {source}");
        if (end.HasSameRevisions)
        {
            await Console.Out.WriteLineAsync(
                $"to go back later, keep {source} equal from now on: "
                + $"keelson mirror --endpoints {target} --rev {end.Revision.Next()} {source}");
        }
    }
}
