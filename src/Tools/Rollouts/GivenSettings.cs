using Keelson.Hosting.Flags;
using Keelson.Machines.Plans;

namespace Keelson.Tools.Rollouts;

/// <summary>What <c>keelson config set</c> or <c>unset</c> was given.</summary>
internal sealed record GivenSettings(FlagSet Changes) : IGivenRelease
{
    public Release Complete(Release empty, StoredPlan last) => empty with
    {
        Version = string.Join(", ", Changes.Select(static flag => flag.Name[2..]).Distinct()),
        Settings = StoredSettings.Change(last.Settled, Changes),
    };

    public bool IsSameAs(Release release) =>
        StoredSettings.Change(release.Settings!, Changes).SequenceEqual(release.Settings!);

    /// <summary>The plan itself has the settings.</summary>
    public void Publish()
    {
    }
}
