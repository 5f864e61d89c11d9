using System.Runtime.InteropServices;

namespace Keelson.Tools.Processes;

/// <summary>The C library's heap, which holds the store's pages and blocks.</summary>
internal static class CAllocator
{
    /// <summary>M_ARENA_MAX of mallopt(3).</summary>
    private const int ArenaMax = -8;

    /// <summary>
    /// Lets all further threads share the arenas that exist. Otherwise each gets its own, and what one has freed is of
    /// no use to the others.
    /// </summary>
    public static void ShareArenas() => CallGlibc(static () => Mallopt(ArenaMax, 1));

    /// <summary>
    /// Returns free memory to the kernel. glibc itself only does so at the end of a heap, where a single block in use
    /// keeps everything before it (malloc_trim(3)).
    /// </summary>
    public static void Trim() => CallGlibc(static () => MallocTrim(0));

    private static void CallGlibc(Func<int> function)
    {
        try
        {
            _ = function();
        }
        catch (EntryPointNotFoundException)
        {
            // Other C libraries lack these functions.
        }
    }

    [DllImport("libc", EntryPoint = "mallopt")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int Mallopt(int parameter, int value);

    [DllImport("libc", EntryPoint = "malloc_trim")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int MallocTrim(nuint kept);
}
