using Keelson.Base.Tasks;
using Keelson.Hosting.Local.Life;
using Keelson.Hosting.Text;
using Keelson.Machines.Plans;
using Keelson.Machines.Status;
using Keelson.NodeAgent.Files;
using Keelson.Rpc.Certificates;

namespace Keelson.Machines.Upgrades;

/// <summary>Fetches the new program, and lets it check this machine. The service stays as it is.</summary>
internal sealed class UpgradePreparation(RolloutSource source, TimeProvider time)
{
    /// <summary>The flag by which every later program checks a machine, and prints its version.</summary>
    public const string CheckFlag = "--check";

    /// <summary>The previous program twice, its package, that one's files or reserve, and the new program.</summary>
    private const int ProgramCopies = 5;

    private static readonly TimeSpan CheckTimeout = TimeSpan.FromMinutes(1);

    /// <summary>Masters have all files, so that a machine that was off gets its own from any of them.</summary>
    public bool FetchesAll { get; init; }

    /// <param name="state">Says what is upgraded.</param>
    /// <returns>The same with the result.</returns>
    /// <exception cref="IOException">A file could not be fetched, which may pass.</exception>
    public async Task<UpgradeState> RunAsync(UpgradeState state, CancellationToken stop)
    {
        Release release = state.Release;
        bool isPackaged = await new DebianPackage(time).HasAsync(state.Program);
        ReleaseFile? own = release.Files
            .Where(file => file.Architecture == ReleaseFile.OwnArchitecture && (file.IsPackage || !isPackaged))
            .MinBy(static file => file.IsPackage);
        UpgradeFolder.Create();
        UpgradeFolder.KeepOnly(release);
        if (release.IsRollback)
        {
            return await TryAsync(state, () => TakePrevious(isPackaged), stop);
        }

        if (own is null)
        {
            string kind = isPackaged ? "the .deb, from which it was installed," : "a file";
            return Refuse(state, $"it needs {kind} for {ReleaseFile.OwnArchitecture}");
        }

        foreach (ReleaseFile file in FetchesAll ? release.Files : [own])
        {
            string path = UpgradeFolder.PathOf(file.Hash);
            if (!File.Exists(path) || ReleaseFile.HashOf(path) != file.Hash)
            {
                await source.FetchAsync(release, file, path, stop);
            }
        }

        return await TryAsync(state, Unpack, stop);

        string? Unpack()
        {
            ReleaseFile.Unpack(UpgradeFolder.PathOf(own.Hash), UpgradeFolder.Next);
            return isPackaged ? own.Hash : null;
        }
    }

    /// <returns>The hash of its package; null if it has none.</returns>
    private static string? TakePrevious(bool isPackaged)
    {
        if (!File.Exists(UpgradeFolder.Previous) || (isPackaged && !File.Exists(UpgradeFolder.KeptPackage)))
        {
            throw new IOException("it has kept no earlier program: give `keelson upgrade` the files of that release");
        }

        FileReplacement.CopyProgram(UpgradeFolder.Previous, UpgradeFolder.Next);
        string? hash = isPackaged ? ReleaseFile.HashOf(UpgradeFolder.KeptPackage) : null;
        if (hash is not null)
        {
            FileReplacement.CopyProgram(UpgradeFolder.KeptPackage, UpgradeFolder.PathOf(hash));
        }

        return hash;
    }

    private static UpgradeState Refuse(UpgradeState state, string reason) =>
        state with { Phase = RolloutPhase.Refused, Reason = reason };

    /// <param name="provide">Writes <see cref="UpgradeFolder.Next"/>, and returns the package's hash, if any.</param>
    private async Task<UpgradeState> TryAsync(UpgradeState state, Func<string?> provide, CancellationToken stop)
    {
        try
        {
            UpgradeFolder.RequireRunnable(UpgradeFolder.Root);
            return await CheckAsync(state with { Package = provide() }, stop);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return Refuse(state, exception.Message);
        }
    }

    private async Task<UpgradeState> CheckAsync(UpgradeState state, CancellationToken stop)
    {
        if (ProcessSurvey.Read(Environment.ProcessId) is { IsReplaced: true })
        {
            return Refuse(state, "its program was replaced since its start, so it cannot roll back: restart it first");
        }

        if (!state.Release.IsRollback && FileReplacement.AreEqual(state.Program, UpgradeFolder.Next))
        {
            return state with { Phase = RolloutPhase.Current };
        }

        long size = new FileInfo(UpgradeFolder.Next).Length;
        (string, long)[] needs =
        [
            (UpgradeFolder.Files, (ProgramCopies * size) + UpgradeFolder.ReserveBytes),
            (Path.GetDirectoryName(state.Program)!, 2 * size),
        ];
        foreach ((string place, long needed) in needs)
        {
            if (DiskSpace.Of(place).FreeBytes < needed)
            {
                return Refuse(state, $"it needs {HumanBytes.Format(needed)} free in {place}");
            }
        }

        // A read-only system is found out now, and not after other machines have restarted.
        await File.Create(state.Program + PrivateFiles.UnfinishedSuffix, 1, FileOptions.DeleteOnClose).DisposeAsync();
        var next = new Tool(UpgradeFolder.Next, time) { Timeout = CheckTimeout, Input = "" };
        string version = ProgramVersion.Shorten(await next.RunAsync(["upgrade", CheckFlag], stop));
        return version == state.Release.Version
            ? state with { Phase = RolloutPhase.Checked }
            : Refuse(state, $"its file has the version {version}, and the master's has {state.Release.Version}");
    }
}
