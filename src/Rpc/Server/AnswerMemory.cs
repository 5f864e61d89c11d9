namespace Keelson.Rpc.Server;

/// <summary>
/// The process's memory budget for unsent responses: those that are being written, and those that wait for slow
/// clients.
/// </summary>
public static class AnswerMemory
{
    /// <summary>
    /// Unsent responses may use this fraction of the memory of the process, which its cgroup may limit.
    /// </summary>
    private const int MemoryDivisor = 4;

    private const long BytesMin = 64 << 20;

    /// <summary>The maximum number of waiting requests. Further ones are refused with "too many requests".</summary>
    private const int WaitingMax = 1000;

    public static AdmissionGate Within(long memoryBytes) =>
        new(Math.Max(memoryBytes / MemoryDivisor, BytesMin), WaitingMax);

    /// <summary>The budget for the memory that the runtime has found, which respects a container's limit.</summary>
    public static AdmissionGate OfThisProcess() => Within(GC.GetGCMemoryInfo().TotalAvailableMemoryBytes);
}
