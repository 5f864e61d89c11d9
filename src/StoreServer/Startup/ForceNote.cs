using Keelson.StoreServer.Logging;
using Keelson.StoreServer.Membership;
using Keelson.StoreServer.Options;

namespace Keelson.StoreServer.Startup;

/// <summary>
/// The file "forced", which exists while every start since a successful one has had <c>--force-new-cluster</c>. People
/// forget to remove that flag. A reboot would then remove the other members again, and lose their latest writes.
/// </summary>
internal sealed class ForceNote(MemberPlatform platform, string directory)
{
    public const string FileName = "forced";

    private bool _isDue;

    /// <summary>The options without the flag, if it is left from an earlier start.</summary>
    public StoreServerOptions Apply(StoreServerOptions options)
    {
        _isDue = options is { ForceNewCluster: true, IsForceTransient: false };
        if (!_isDue)
        {
            platform.Notes.Delete(FileName);
        }
        else if (platform.Notes.Read(FileName) is not null)
        {
            platform.Logger.IgnoredForce(Path.Combine(directory, FileName));
            return options with { ForceNewCluster = false };
        }

        return options;
    }

    /// <summary>Call it once the member has its cluster. A start that ends earlier has to be forced again.</summary>
    public void Complete()
    {
        if (_isDue)
        {
            platform.Notes.Write(FileName, "--force-new-cluster is ignored while this file exists");
        }
    }
}
