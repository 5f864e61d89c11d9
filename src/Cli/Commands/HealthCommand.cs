using Keelson.Tools.Migration;

namespace Keelson.Cli.Commands;

/// <summary>
/// <c>keelson store health</c>: the health check of a container, which has no shell. Existing checks call it as
/// <c>etcdctl endpoint health</c>.
/// </summary>
internal static class HealthCommand
{
    private const string Name = "health";

    public static bool IsEtcdctl(string program) => Path.GetFileName(program) == "etcdctl";

    public static Command Create()
    {
        var endpoints = new Option<string>("--endpoints", "--endpoint")
        {
            Description = "URLs of the servers, separated by commas. Each must be healthy.",
            DefaultValueFactory = static _ => ServerFlags.EtcdctlVariable("endpoints") ?? "127.0.0.1:2379",
        };
        Option<string> timeout = Define.Text("--command-timeout", "5s", "Time for connecting and checking.")
            .AcceptingDuration(
                static time => time > TimeSpan.Zero && time <= TimeSpan.FromHours(1), "a time up to 1h, such as 5s");
        var server = new ServerFlags("");
        var command = new Command(Name, "Check that running servers serve reads and have no alarm")
        {
            endpoints, timeout, Define.Flag<string>("--dial-timeout", "Ignored; accepted for etcdctl scripts."),
        };
        server.AddTo(command);
        command.SetAction((flags, _) => ToolRunner.RunAsync(() => ServerHealth.CheckAsync(
            server.Read(flags, flags.GetRequiredValue(endpoints)), flags.ReadDuration(timeout))));
        return command;
    }

    /// <summary>etcdctl takes its flags before, between and after the words of a command.</summary>
    public static async Task<int> RunAsEtcdctlAsync(string[] arguments)
    {
        List<string> flags = [.. arguments];
        if (flags.Remove("endpoint") && flags.Remove(Name) && Create().Parse(flags) is { Errors: [] } line)
        {
            return await line.InvokeAsync();
        }

        await Console.Error.WriteLineAsync(
            "this is Keelson, which stands in for etcdctl only in health checks: expected `endpoint health` with the "
            + "flags of `keelson store health --help`. For anything else, use etcd's own etcdctl");
        return ExitCode.Usage;
    }
}
