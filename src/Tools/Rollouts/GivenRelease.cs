using Keelson.Base.Tasks;
using Keelson.Hosting.Text;
using Keelson.Machines.Plans;
using Keelson.Machines.Upgrades;
using Keelson.NodeAgent.Files;
using Keelson.Rpc.Certificates;

namespace Keelson.Tools.Rollouts;

/// <summary>The files that <c>keelson upgrade</c> was given.</summary>
/// <param name="Files">By their paths.</param>
internal sealed record GivenRelease(string Version, IReadOnlyDictionary<string, ReleaseFile> Files) : IGivenRelease
{
    private static readonly TimeSpan VersionTimeout = TimeSpan.FromSeconds(30);

    /// <exception cref="IOException">The files are no release, or none of them runs here.</exception>
    public static async Task<GivenRelease> ReadAsync(IEnumerable<string> paths)
    {
        Dictionary<string, ReleaseFile> files = paths.Distinct().ToDictionary(static path => path, ReleaseFile.Inspect);
        if (files.GroupBy(static each => (each.Value.Architecture, each.Value.IsPackage), static each => each.Key)
            .FirstOrDefault(static same => same.Count() > 1) is { } twins)
        {
            throw new IOException($"{string.Join(" and ", twins)} are for the same machines: give one of them");
        }

        string own = files.FirstOrDefault(static each => each.Value.Architecture == ReleaseFile.OwnArchitecture).Key
            ?? throw new IOException($"expected a file for this machine's {ReleaseFile.OwnArchitecture}, found none");
        string program = UpgradeFolder.CreateTrialPath();
        try
        {
            ReleaseFile.Unpack(own, program);
            var tool = new Tool(program, TimeProvider.System) { Timeout = VersionTimeout, Input = "" };
            return new(ProgramVersion.Shorten(await tool.RunAsync(["--version"], CancellationToken.None)), files);
        }
        catch (IOException exception) when (File.Exists(program))
        {
            throw new IOException($"the program in {own} does not run here: {exception.Message}", exception);
        }
        finally
        {
            File.Delete(program);
        }
    }

    public Release Complete(Release empty, StoredPlan last) =>
        empty with { Version = Version, Files = [.. Files.Values] };

    public IEnumerable<string> Describe() => [];

    public bool IsSameAs(Release release) => Files.Values.ToHashSet().SetEquals(release.Files);

    public void Publish()
    {
        UpgradeFolder.Create();
        foreach ((string path, ReleaseFile file) in Files)
        {
            string unfinished = UpgradeFolder.PathOf(file.Hash) + PrivateFiles.UnfinishedSuffix;
            File.Copy(path, unfinished, overwrite: true);
            if (ReleaseFile.HashOf(unfinished) != file.Hash)
            {
                File.Delete(unfinished);
                throw new IOException($"{path} has changed while it was read: repeat this command");
            }

            DurableFiles.Publish(unfinished, UpgradeFolder.PathOf(file.Hash));
        }
    }
}
