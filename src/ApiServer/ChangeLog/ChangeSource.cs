namespace Keelson.ApiServer.ChangeLog;

/// <summary>Who made a change. Each source has an index of its own, so that one cannot displace the other.</summary>
internal enum ChangeSource
{
    /// <summary>Users, and the programs that they install or run.</summary>
    People,

    /// <summary>The cluster's own controllers, scheduler, nodes and servers.</summary>
    Controllers,
}
