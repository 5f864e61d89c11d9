namespace Keelson.Hosting.Flags;

/// <summary>
/// The cluster-wide flags that <c>keelson config</c> has stored in the cluster, as NAME=VALUE in the order of their
/// names. They replace a machine's own. A name without a value stands for the default.
/// </summary>
internal static class StoredSettings
{
    /// <summary>What <see cref="TextOf"/> says of a setting without a value.</summary>
    public const string Default = "the default";

    public static FlagSet Apply(FlagSet own, IEnumerable<string> settings)
    {
        FlagSet stored = FlagSet.Parse(settings);
        return [.. own.Without(stored), .. stored.Where(static flag => flag.Value is not null)];
    }

    /// <summary>Leaves out the settings for which a machine's flags ask for its own values.</summary>
    public static string[] WithoutOwn(FlagSet own, IEnumerable<string> settings)
    {
        string[] kept = FlagSet.Split(own.FindAll(FlagNames.OwnSettings));
        return [.. settings.Where(word => !kept.Contains(GivenFlag.NameOf(word)[2..]))];
    }

    public static string[] Change(IEnumerable<string> settings, FlagSet changes) =>
    [
        .. changes.WithDefaults(FlagSet.Parse(settings)).OrderBy(static flag => flag.Name, StringComparer.Ordinal)
            .SelectMany(static flag => flag.Words),
    ];

    /// <summary>The own flags that the settings give another value.</summary>
    public static FlagSet FindConflicts(FlagSet own, IEnumerable<string> settings)
    {
        FlagSet effective = Apply(own, settings);
        return own.Where(flag => !effective.ValuesOf(flag.Name).SequenceEqual(own.ValuesOf(flag.Name)));
    }

    /// <summary>A setting's values, for people.</summary>
    public static string TextOf(FlagSet flags, string name) =>
        flags.FindAll(name) is [_, ..] values ? string.Join(',', values) : Default;
}

/// <summary>A flag with which a machine runs.</summary>
/// <param name="Source">Where the value comes from, for people.</param>
/// <param name="Replaces">The machine's own value and its source, if the cluster's is another.</param>
internal sealed record SettingValue(string Name, string Value, string Source, string? Replaces = null);

/// <summary>What other settings would mean for a machine.</summary>
/// <param name="Error">Why it cannot run with them; null if it can.</param>
internal readonly record struct SettingsEffect(bool NeedsRestart, string? Error = null);

/// <summary>A running machine's flags, as its command line has put them together.</summary>
internal sealed record RunningSettings(
    IReadOnlyList<SettingValue> Values, Func<IReadOnlyList<string>, SettingsEffect> Check);
