namespace Keelson.Chaos.Kubernetes;

/// <summary>One watch request and the events it delivered.</summary>
/// <param name="Master">The master that served it.</param>
/// <param name="From">The version after which it begins.</param>
/// <param name="Began">When the request was sent.</param>
/// <param name="Events">Includes bookmarks.</param>
internal sealed record WatchSession(string Master, long From, TimeSpan Began, IReadOnlyList<ObjectChange> Events)
{
    public override string ToString() => string.Create(
        CultureInfo.InvariantCulture, $"{Began.TotalSeconds:0.000} s at {Master}: Watch from version {From}");
}
