using Keelson.Client.Caches;
using Keelson.Objects.CoreV1;

namespace Keelson.Client.Tests.World;

/// <summary>
/// Notes what it is told, and what of it is impossible: the addition of an object that is there, an update of one that
/// is not, a version that goes back.
/// </summary>
internal sealed class RecordingHandler : IObjectHandler<ConfigMap>
{
    /// <summary>"+a1", "a1>a2", "-a2": name and value.</summary>
    public List<string> Notes { get; } = [];

    public List<string> Errors { get; } = [];

    /// <summary>What a program knows that only listens.</summary>
    public Dictionary<string, ConfigMap> View { get; } = [];

    /// <summary>Called first in each call.</summary>
    public Action<string> OnCall { get; init; } = static _ => { };

    public void Added(ConfigMap value)
    {
        Note($"+{TextOf(value)}");
        Require(View.TryAdd(value.Metadata.Name, value), "it was there already");
    }

    public void Updated(ConfigMap before, ConfigMap after)
    {
        Note($"{TextOf(before)}>{TextOf(after)}");
        ConfigMap? known = View.GetValueOrDefault(after.Metadata.Name);
        Require(known is not null && VersionOf(known) <= VersionOf(before), "it had another state");
        Require(VersionOf(after) > VersionOf(before), "its version went back");
        View[after.Metadata.Name] = after;
    }

    public void Deleted(ConfigMap last)
    {
        Note($"-{TextOf(last)}");
        Require(View.Remove(last.Metadata.Name, out ConfigMap? before), "it was not there");
        Require(before is not null && VersionOf(last) >= VersionOf(before), "its version went back");
    }

    public override string ToString() => string.Join(' ', Notes);

    private static string TextOf(ConfigMap value) => value.Metadata.Name + value.Data!["value"];

    private static long VersionOf(ConfigMap value) => long.Parse(value.Metadata.ResourceVersion);

    private void Require(bool condition, string error)
    {
        if (!condition)
        {
            Errors.Add($"{Notes[^1]}: {error}");
        }
    }

    private void Note(string text)
    {
        Notes.Add(text);
        OnCall(text);
    }
}
