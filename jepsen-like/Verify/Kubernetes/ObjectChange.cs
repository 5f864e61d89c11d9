using Keelson.Client;

namespace Keelson.Chaos.Kubernetes;

/// <summary>A change of an object, or a bookmark. A deletion has the last value, and a version of its own.</summary>
internal sealed record ObjectChange(WatchEventType Type, SeenObject Object)
{
    public long Version => Object.Version;

    public override string ToString() =>
        Type == WatchEventType.Bookmark ? $"Bookmark at version {Version}" : $"{Type} {Object}";
}
