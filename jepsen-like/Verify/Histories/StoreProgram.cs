using System.Diagnostics;
using System.Text.RegularExpressions;
using Keelson.Bench.Load.Servers;
using Keelson.Chaos.Clients;
using Keelson.Processes;
using Keelson.Simulation.Model;

namespace Keelson.Chaos.Histories;

/// <summary><c>keelson store</c> and its commands.</summary>
internal sealed partial class StoreProgram(ServerKind kind)
{
    private static readonly TimeSpan ReadTimeout = TimeSpan.FromSeconds(10);

    public static MemberCalls Connect(string name, string url) => new(name, new Uri(url), new StoreAccess("/verify/"));

    /// <summary>The keys that this server has applied. Learners serve no other kind of read.</summary>
    /// <exception cref="IOException">It does not serve.</exception>
    public static async Task<HashSet<string>> ReadKeysAsync(MemberCalls calls)
    {
        var all = new Operation.Range("", KeyInterval.ToEnd) { Serializable = true };
        return [.. (await calls.RequireAsync(all, ReadTimeout)).KeyValues.Select(static found => found.Key)];
    }

    /// <summary>In a session of its own, since the kernel hangs up an orphaned group with a paused process.</summary>
    public ProcessStartInfo Server(IEnumerable<string> flags) =>
        new("setsid", [kind.Program, .. kind.Arguments, .. flags]);

    /// <exception cref="VerdictException">The command has failed.</exception>
    public async Task RunAsync(params string[] words)
    {
        ProcessResult result = await Subprocess.RunAsync(Command(words));
        if (!result.Succeeded)
        {
            throw new VerdictException(Verdict.Refused, $"{string.Join(' ', words)}: {result.Text.Trim()}");
        }
    }

    /// <summary>The keys in a folder that a member has set aside.</summary>
    public async Task<HashSet<string>> ReadKeptAsync(string folder)
    {
        using var view = new ChildProcess(Command("snapshot", "restore", folder, "--serve"));
        try
        {
            string line = await view.WaitForLineAsync("etcdctl --endpoints");
            using MemberCalls calls = Connect(folder, Endpoint().Match(line).Groups[1].Value);
            return await ReadKeysAsync(calls);
        }
        finally
        {
            // It removes its temporary copy only if it ends in order.
            view.Terminate();
            await view.WaitForEndAsync();
        }
    }

    [GeneratedRegex("--endpoints '?([^ ']+)")]
    private static partial Regex Endpoint();

    private ProcessStartInfo Command(params string[] words) =>
        new(kind.Program, [.. kind.Arguments.TakeWhile(static word => word is not ['-', ..]), .. words]);
}
