namespace Keelson.Base;

/// <summary>Chooses between Linux's system calls and the portable path of Windows and macOS.</summary>
internal static class Platform
{
    /// <summary>The switch lets tests on Linux take the path of other systems.</summary>
    public static bool UsesLinuxCalls { get; } =
        OperatingSystem.IsLinux() && !(AppContext.TryGetSwitch("Keelson.AvoidLinuxCalls", out bool avoids) && avoids);
}
