using Keelson.Hosting.Flags;
using Keelson.Hosting.Machines;
using Keelson.Rpc.Certificates;

namespace Keelson.Cli.Units;

/// <summary>Prepares a machine for a unit, and writes it.</summary>
/// <param name="run">Runs another command line of this program, and returns its exit code.</param>
internal sealed class UnitInstaller(UnitFolder folder, Func<string[], Task<int>> run)
{
    /// <exception cref="IOException">The directory belongs to a machine that has joined.</exception>
    public static void RequireRole(UnitPlan plan, string command)
    {
        if (plan.Role == "up" && MachineFile.Find(plan.Directory!) is { HasJoined: true })
        {
            throw new IOException($"{plan.Directory} has joined a cluster: `keelson {command} join` installs it");
        }
    }

    /// <param name="words">What was typed after the role.</param>
    /// <param name="unusable">See <see cref="UnitPlanner.Unusable"/>.</param>
    /// <returns>The exit code.</returns>
    public async Task<int> InstallAsync(UnitPlan plan, string[] words, string? unusable)
    {
        string text = UnitFile.Of(plan);
        folder.RequireWritable(plan.Role);
        if (unusable is not null)
        {
            throw new IOException($"the service would not start: {unusable}");
        }

        RequireRole(plan, "install");
        if (plan.Role == "join" && NeedsJoining(plan, words)
            && await run(["join", .. words, "--prepare-only"]) is not ExitCode.Success and var code)
        {
            return code;
        }

        if (plan.Role == "up")
        {
            Array.ForEach([plan.Directory!, plan.Condition!], PrivateFiles.CreateDirectory);
        }

        folder.Write(plan.Role, text);
        return ExitCode.Success;
    }

    /// <summary>A running machine has its directory locked, but still gets a new unit.</summary>
    private static bool NeedsJoining(UnitPlan plan, string[] words) =>
        MachineFile.Find(plan.Directory!) is not { HasJoined: true }
        || words.Select(FlagLine.NameOf).Contains("--token")
        || (words is [var first, ..] && !first.StartsWith('-'));
}
