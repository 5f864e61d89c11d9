using Keelson.Hosting.Flags;
using Keelson.Hosting.Local;
using Keelson.Rpc.Certificates;
using Keelson.Tools.Machines;
using Keelson.Tools.Processes;

namespace Keelson.Tools.Units;

/// <summary>Prepares a machine for a unit, and writes it.</summary>
internal sealed class UnitInstaller(UnitFolder folder, SharedFlags shared)
{
    /// <exception cref="IOException">The directory belongs to a machine that has joined.</exception>
    public static void RequireRole(UnitPlan plan, string command)
    {
        if (plan.Role == "up" && MachineFile.Find(plan.Directory!) is { HasJoined: true })
        {
            throw new IOException($"{plan.Directory} has joined a cluster: `keelson {command} join` installs it");
        }
    }

    /// <returns>The exit code.</returns>
    public async Task<int> InstallAsync(UnitPlan plan)
    {
        string text = UnitFile.Of(plan);
        folder.RequireWritable(plan.Role);
        if (plan.FindUnusablePath() is { } unusable)
        {
            throw new IOException($"the service would not start: {unusable}");
        }

        RequireRole(plan, "install");
        // A running machine has its directory locked and cannot join again, but still gets a new unit.
        if (plan.Machine is { Join: not null } machine
            && (plan.RenewsJoin || MachineFile.Find(machine.DataDirectory) is not { HasJoined: true }))
        {
            int code = await ToolRunner.RunOnClusterAsync(new MachineJoin(machine, shared).RunAsync);
            if (code != ExitCode.Success)
            {
                return code;
            }
        }

        if (plan.Role == "up")
        {
            Array.ForEach([plan.Directory!, plan.Condition!], PrivateFiles.CreateDirectory);
        }

        folder.Write(plan.Role, text);
        return ExitCode.Success;
    }
}
