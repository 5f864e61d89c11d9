using Keelson.Base.Tasks;
using Keelson.Hosting.Local;
using Keelson.Hosting.Local.Life;
using Keelson.Hosting.Text;
using Keelson.NodeAgent.Files;
using Keelson.NodeAgent.Network.Routes;
using Keelson.NodeAgent.Network.WireGuard;
using Keelson.StoreServer.Membership;

namespace Keelson.Machines.Status;

/// <summary>Makes the report of the machine that this process runs, from its files.</summary>
internal static class OwnReport
{
    /// <summary>Less than the caller's, who should learn of a runtime that hangs.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(2);

    /// <exception cref="IOException">The directory cannot be read.</exception>
    public static async Task<MachineReport> ReadAsync(
        string directory, string name, MachineRole role, TimeProvider time)
    {
        MachineFacts facts = role == MachineRole.Node && MachineFile.Find(directory) is null
            ? ReadUnjoined(directory, time)
            : await new MachineSurvey(directory, Timeout, time) { IsInside = true }.ReadOwnAsync();
        string store = Path.Combine(directory, "store");
        MemberOrigin? origin = role == MachineRole.Node ? null : IdentityFile.FindOrigin(store);
        return new MachineReport(name, role, ProgramVersion.Text)
        {
            Cluster = origin is null ? null : NameCluster(origin),
            ClusterBegan = origin?.Generation.Began ?? 0,
            Peers = OwnFiles.ListPeerUrls(directory),
            Now = facts.Now,
            DiskFreeBytes = facts.DiskFreeBytes,
            Repairs = facts.Disk.RecentRepairs.Count,
            BackupLagSeconds = facts.ContinuousBackup?.Seconds,
            Revoked = RevokedMachine.ReadAll(directory) is [_, ..] revoked ? revoked : null,
            Volumes = facts.VolumeFolder,
            PodNetwork = BackendDiagnosis.FindValue(MachineLife.In(directory).TryRead()),
            WireGuard = facts.WireGuard,
            Vxlan = facts.Vxlan,
            HasRuntimeTimedOut = facts.RuntimeError?.Kind == FailureKind.TimedOut,
            Findings = MachineDiagnosis.OfOwn(facts),
        };
    }

    public static string NameCluster(MemberOrigin origin) => $"{origin.Identity.Cluster}/{origin.Generation.Id:x}";

    /// <summary>The directory of <c>keelson node</c> has neither keys nor a store.</summary>
    private static MachineFacts ReadUnjoined(string directory, TimeProvider time) => new()
    {
        Directory = directory,
        Machine = null,
        Now = time.GetUtcNow(),
        Process = new ProcessFacts(Environment.ProcessId),
        DiskFreeBytes = DiskSpace.Of(directory).FreeBytes,
        Inodes = NativeFiles.InodesOf(directory),
        ImageErrors = HintFile.ImageErrors.Read(directory),
        Troubles = Troubles.ReadAll(directory),
        VolumeFolder = VolumeFolder.Find(directory),
        WireGuard = PeerReport.Find(Path.Combine(directory, "node")),
        Vxlan = VxlanReport.Find(Path.Combine(directory, "node")),
    };
}
