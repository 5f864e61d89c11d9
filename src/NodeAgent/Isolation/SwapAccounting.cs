namespace Keelson.NodeAgent.Isolation;

/// <summary>Finds out whether control groups of version 2 can limit swap.</summary>
internal static class SwapAccounting
{
    /// <summary>
    /// Only a cgroup with the memory controller enabled shows this, and the root never does (the kernel's
    /// admin-guide/cgroup-v2.rst). Under a plain init there may be none before the first pod.
    /// </summary>
    /// <param name="mount">Where the kernel shows the groups.</param>
    /// <param name="kernelHasSwap">Decides if no group does: since Linux 6.1 such a kernel always counts swap.</param>
    public static bool IsOn(string mount, bool kernelHasSwap) =>
        // In a container the top is the container's own group.
        Directory.EnumerateDirectories(mount).Prepend(mount)
            .FirstOrDefault(static group => File.Exists(Path.Join(group, "memory.max"))) is { } witness
            ? File.Exists(Path.Join(witness, "memory.swap.max"))
            : kernelHasSwap;
}
