using Keelson.Hosting.Flags;
using Keelson.Hosting.Local;
using Keelson.Machines.Plans;

namespace Keelson.Tools.Rollouts;

/// <summary>What <c>keelson config set</c> or <c>unset</c> was given.</summary>
/// <param name="Directory">That of this master.</param>
internal sealed record GivenSettings(FlagSet Changes, string Directory) : IGivenRelease
{
    public Release Complete(Release empty, StoredPlan last) => empty with
    {
        Version = string.Join(", ", Changes.Select(static flag => flag.Name[2..]).Distinct()),
        Settings = StoredSettings.Change(last.Settled, Changes),
    };

    /// <summary>A new value replaces all of a list, so people have to see what goes.</summary>
    public IEnumerable<string> Describe()
    {
        FlagSet present = MachineDirectory.ReadSettings(Directory).Flags;
        return from name in Changes.Select(static flag => flag.Name).Distinct()
               select $"{name[2..]}: {StoredSettings.TextOf(Changes, name)}, in place of "
                   + StoredSettings.TextOf(present, name);
    }

    public bool IsSameAs(Release release) =>
        StoredSettings.Change(release.Settings!, Changes).SequenceEqual(release.Settings!);

    /// <summary>The plan itself has the settings.</summary>
    public void Publish()
    {
    }
}
