using System.Diagnostics;

namespace Keelson.Chaos.Faults;

/// <summary>A fault that the user's shell commands cause and end.</summary>
internal sealed record CommandFault(string Name, string Do, string Undo)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(2);

    public FaultRecipe RecipeFor(IReadOnlyList<Uri> members) => new(
        Name, (strike, stopping) => RunAsync(strike.Members.Select(at => members[at]), strike.Length, stopping))
    {
        MayOverlap = true,
    };

    /// <summary>
    /// Returns how a command failed; null if it did not. It has a session of its own, so that Ctrl+C does not cut it
    /// short. Its output goes to the terminal and not into the report.
    /// </summary>
    private static async Task<string?> ShellAsync(string command, Uri member)
    {
        using var shell = Process.Start(new ProcessStartInfo("setsid", ["sh", "-c", command])
        {
            RedirectStandardInput = true,
            Environment = { ["MEMBER_HOST"] = member.IdnHost, ["MEMBER_PORT"] = $"{member.Port}" },
        })!;
        shell.StandardInput.Close();
        await shell.WaitForExitAsync().WaitAsync(Timeout).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!shell.HasExited)
        {
            shell.Kill(entireProcessTree: true);
            return $"did not end within {Timeout.TotalSeconds} s at {member.Authority}";
        }

        return shell.ExitCode == 0 ? null : $"exited with {shell.ExitCode} at {member.Authority}";
    }

    private async Task<string> RunAsync(IEnumerable<Uri> members, TimeSpan length, CancellationToken stopping)
    {
        string?[][] failures = await Task.WhenAll(members.Select(async member =>
        {
            // A command that failed may have done a part of its work, so it is undone too.
            string? done = await ShellAsync(Do, member);
            await Polling.SleepAsync(done is null ? length : default, stopping);
            string? undone = await ShellAsync(Undo, member);
            return new[]
            {
                done is null ? null : $"the command of {Name} {done}",
                undone is null ? null : $"the undo of {Name} {undone}: that fault may still be in place",
            };
        }));
        string text = string.Join("; ", failures.SelectMany(static each => each).OfType<string>());
        return text.Length == 0 ? "" : throw new InvalidOperationException(text);
    }
}
