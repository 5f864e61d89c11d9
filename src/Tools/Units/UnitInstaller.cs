using Keelson.Hosting.Flags;
using Keelson.Hosting.Local;
using Keelson.Rpc.Certificates;
using Keelson.Tools.Machines;
using Keelson.Tools.Processes;

namespace Keelson.Tools.Units;

/// <summary>Prepares a machine for a unit, and writes it.</summary>
internal sealed class UnitInstaller(UnitFolder folder, SharedFlags shared)
{
    /// <exception cref="IOException">The service would not start, or the machine cannot join.</exception>
    public async Task InstallAsync(UnitPlan plan)
    {
        string text = UnitFile.Of(plan);
        folder.RequireWritable(plan.Role);
        if (plan.FindUnusablePath() is { } unusable)
        {
            throw new IOException($"the service would not start: {unusable}");
        }

        if (plan.Role == "up" && MachineFile.Find(plan.Directory!) is { HasJoined: true })
        {
            throw new IOException($"{plan.Directory} has joined a cluster: `keelson install join` installs it");
        }

        // A running machine has its directory locked and cannot join again, but still gets a new unit.
        if (plan.Machine is { Join: not null } machine
            && (plan.RenewsJoin || MachineFile.Find(machine.DataDirectory) is not { HasJoined: true }))
        {
            await ToolRunner.OnClusterAsync(new MachineJoin(machine, shared).RunAsync);
        }

        if (plan.Role == "up")
        {
            Array.ForEach([plan.Directory!, plan.Condition!], PrivateFiles.CreateDirectory);
        }

        folder.Write(plan.Role, text);
    }
}
