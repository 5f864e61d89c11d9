using Keelson.Hosting.Local;
using Keelson.Machines.Status;

namespace Keelson.Hosting.Tests.Status;

/// <summary>The facts that m1 gathers. Names begin with m for a master, a for an arbiter and n for a node.</summary>
internal static class ClusterSample
{
    public static MachineResponse Silence { get; } = new(null, new("timed out after 3 s", FailureKind.TimedOut));

    public static MachineReport ReportOf(string name) =>
        new(name, RoleOf(name), "1.0.0") { Peers = [], Findings = [], DiskFreeBytes = 5_000_000_000 };

    /// <summary>m1 leads.</summary>
    /// <param name="respond">What asking a machine gives; by default a report without problems.</param>
    public static MachineFacts Of(string names, Func<MachineReport, MachineResponse>? respond = null)
    {
        respond ??= static report => new(report, null);
        ClusterMachine[] all =
            [.. from name in names.Split(' ') select new ClusterMachine(name, RoleOf(name), respond(ReportOf(name)))];
        IEnumerable<StoreMemberFacts> members =
            from machine in all
            where machine.Role != MachineRole.Node
            select new StoreMemberFacts(machine.Name)
            {
                IsArbiter = machine.Role == MachineRole.Arbiter,
                Response = machine.Response,
            };
        return new MachineFacts
        {
            Directory = "/data",
            Machine = new MachineFile
            {
                IsMaster = true,
                HasJoined = false,
                Name = "m1",
                Address = "10.0.0.1",
                Servers = ["10.0.0.1:6443"],
                Introducers = [],
                Flags = [],
            },
            Now = new DateTimeOffset(2030, 6, 1, 12, 0, 0, TimeSpan.Zero),
            Process = new ProcessFacts(4711),
            Store = new StoreFacts([.. members]) { Leader = "m1", QuotaBytes = 100_000_000 },
            Nodes = [.. from each in all where each.Role != MachineRole.Arbiter select new NodeFacts(each.Name, "")],
            Machines = all,
        };
    }

    private static MachineRole RoleOf(string name) => name[0] switch
    {
        'm' => MachineRole.Master,
        'a' => MachineRole.Arbiter,
        _ => MachineRole.Node,
    };
}
