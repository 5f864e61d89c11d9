namespace Keelson.Hosting.Local;

/// <summary>Where an upgrade's plan is kept, and the paths that machines ask each other for during it.</summary>
internal static class UpgradePaths
{
    /// <summary>The API serves no such key, so no role in Kubernetes can choose the machines' program.</summary>
    public const string StoreKey = "/registry/masterupgrade/plan";

    /// <summary>The first part of each path. The next is one of the words below.</summary>
    public const string Root = "upgrade";

    /// <summary>The plan's revision follows. The response is the machine's report.</summary>
    public const string Notice = "notice";

    /// <summary>A machine's name follows.</summary>
    public const string Order = "order";

    /// <summary>A hash and an offset follow.</summary>
    public const string File = "file";
}
