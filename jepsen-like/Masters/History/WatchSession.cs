namespace Keelson.Chaos.Masters.History;

/// <summary>One request to watch, and all that came of it.</summary>
/// <param name="Master">Who was asked.</param>
/// <param name="From">The version after which it begins.</param>
/// <param name="Began">When it was asked.</param>
/// <param name="Events">With bookmarks.</param>
internal sealed record WatchSession(string Master, long From, TimeSpan Began, IReadOnlyList<ObjectChange> Events)
{
    public override string ToString() => string.Create(
        CultureInfo.InvariantCulture, $"{Began.TotalSeconds:0.000} s at {Master}: Watch from version {From}");
}
