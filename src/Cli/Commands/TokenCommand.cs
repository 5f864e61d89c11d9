using Keelson.Hosting.Local;
using Keelson.Machines.Membership;
using Keelson.Objects.CoreV1;
using Keelson.Tools.Machines;

namespace Keelson.Cli.Commands;

/// <summary><c>keelson token</c>: the join commands for other machines.</summary>
internal static class TokenCommand
{
    public static Command Create() =>
        new("token", "Manage join tokens (run on a master)") { OfCreate(), OfList(), OfDelete() };

    private static Command OfCreate()
    {
        Option<string> directory = Define.DataDirectory();
        var forMaster = Define.Flag<bool>("--master", "Create a token for masters instead of nodes.");
        var forArbiter = Define.Flag<bool>(FlagNames.Arbiter, "Create a token for an arbiter instead of nodes.");
        var ttl = Define.Flag<string>(
            "--ttl", "Token lifetime; 0 never expires. Defaults to 24h, or 2h with --master or --arbiter.")
            .AcceptingDuration(static time => time >= TimeSpan.Zero, "0 or a duration such as 30m or 48h");
        var command = new Command("create", "Create a token and print the join command")
        {
            directory, forMaster, forArbiter, ttl,
        };
        command.AddCheck(flags => flags.FindGiven(forMaster) is not null && flags.FindGiven(forArbiter) is not null
            ? "a token is for --master or for --arbiter, not for both"
            : null);
        MachineRole RoleOf(ParseResult flags) => (flags.GetValue(forMaster), flags.GetValue(forArbiter)) switch
        {
            (true, _) => MachineRole.Master,
            (_, true) => MachineRole.Arbiter,
            _ => MachineRole.Node,
        };

        command.SetAction((flags, _) => ToolRunner.RunOnClusterAsync(() => ClusterAccess.PrintJoinAsync(
            Open(flags, directory),
            UpFlags.Shared,
            RoleOf(flags),
            flags.GetValue(ttl) is not null ? flags.ReadDuration(ttl)
                : RoleOf(flags) != MachineRole.Node ? ClusterAccess.MasterTtl
                : ClusterAccess.NodeTtl)));
        return command.WithExamples("""
            # Print a join command for nodes
            keelson token create

            # Print one for masters, valid for 30 minutes
            keelson token create --master --ttl 30m
            """);
    }

    private static Command OfList()
    {
        Option<string> directory = Define.DataDirectory();
        var command = new Command("list", "List tokens, without their secrets") { directory };
        command.SetAction((flags, _) => ToolRunner.RunOnClusterAsync(async () =>
        {
            await Console.Out.WriteLineAsync($"{"ID",-8}{"EXPIRES",-22}DESCRIPTION");
            foreach (Secret token in await new JoinTokens(Open(flags, directory).Admin).ListAsync())
            {
                string end = JoinTokens.TextOf(token, "expiration") is { Length: > 0 } time ? time : "never";
                await Console.Out.WriteLineAsync(
                    $"{JoinTokens.TextOf(token, "token-id"),-8}{end,-22}{JoinTokens.TextOf(token, "description")}");
            }
        }));
        return command;
    }

    private static Command OfDelete()
    {
        Option<string> directory = Define.DataDirectory();
        var token = new Argument<string>("token") { Description = "Token or token ID." };
        var command = new Command("delete", "Delete a token; joined machines are not affected") { token, directory };
        command.SetAction((flags, _) => ToolRunner.RunOnClusterAsync(
            () => new JoinTokens(Open(flags, directory).Admin).DeleteAsync(flags.GetRequiredValue(token))));
        return command;
    }

    private static LocalMaster Open(ParseResult flags, Option<string> directory) =>
        LocalMaster.Open(flags.FindDataDirectory(directory), TimeProvider.System);
}
