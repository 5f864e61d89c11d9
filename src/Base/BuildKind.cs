using System.Diagnostics;

namespace Keelson.Base;

/// <summary>
/// Tells debug builds from others without <c>#if</c>. All builds compile the same text, so if one compiles, all do.
/// </summary>
internal static class BuildKind
{
    public static bool IsDebug()
    {
        bool isDebug = false;
        SetInDebugBuilds(ref isDebug);
        return isDebug;
    }

    [Conditional("DEBUG")]
    private static void SetInDebugBuilds(ref bool flag) => flag = true;
}
