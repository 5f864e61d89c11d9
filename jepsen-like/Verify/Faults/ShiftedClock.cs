using System.Runtime.InteropServices;
using Keelson.Chaos.Servers;

namespace Keelson.Chaos.Faults;

/// <summary>
/// Shifts the time of day for one child process, and for nothing else on the machine. Go bypasses the C library, so
/// libfaketime would not reach etcd. But Go and C both call clock_gettime in the vDSO (vdso(7)). This redirects that
/// function, as a debugger sets a breakpoint: the kernel gives the process its own copy of the page that is written.
/// </summary>
internal static class ShiftedClock
{
    private const int JumpBytes = 5;

    /// <summary>The new function goes into the padding at the end of the vDSO.</summary>
    private const int RoomBytes = 32;

    /// <summary>The function's offset in the vDSO, which is the same in all processes.</summary>
    private static readonly long? Entry = FindEntry();

    public static bool IsSupported => Entry is not null;

    public static async Task RunAsync(SupervisedProcess process, int seconds, Func<Task> meanwhile)
    {
        process.RequireRunning();
        (long start, long end) = FindMapping(process.Id);
        (long entry, long room) = (start + Entry!.Value, end - RoomBytes);
        byte[] shifted =
        [
            0xb8, 228, 0, 0, 0, 0x0f, 0x05, // mov eax, SYS_clock_gettime; syscall
            0x83, 0xff, 0x05, 0x74, 0x04, // cmp edi, CLOCK_REALTIME_COARSE; je add
            0x85, 0xff, 0x75, 0x07, // test edi, edi (CLOCK_REALTIME); jnz ret
            0x48, 0x81, 0x06, .. BitConverter.GetBytes(seconds), // add qword [rsi], seconds
            0xc3, // ret
        ];
        Exchange(process.Id, room, shifted);
        byte[] original =
            await PatchAsync(process, entry, [0xe9, .. BitConverter.GetBytes((int)(room - entry - JumpBytes))]);
        await meanwhile();
        await PatchAsync(process, entry, original);
    }

    private static long? FindEntry()
    {
        if (RuntimeInformation.ProcessArchitecture != Architecture.X64
            || !NativeLibrary.TryLoad("linux-vdso.so.1", out nint library)
            || !NativeLibrary.TryGetExport(library, "__vdso_clock_gettime", out nint function))
        {
            return null;
        }

        (long start, long end) = FindMapping(Environment.ProcessId);
        bool hasRoom = Enumerable.Range(1, RoomBytes).All(back => Marshal.ReadByte((nint)(end - back)) == 0);
        return hasRoom ? function - start : null;
    }

    private static (long Start, long End) FindMapping(int process)
    {
        string[] words = File.ReadLines($"/proc/{process}/maps")
            .First(static line => line.EndsWith("[vdso]", StringComparison.Ordinal)).Split('-', ' ');
        return (Convert.ToInt64(words[0], 16), Convert.ToInt64(words[1], 16));
    }

    private static byte[] Exchange(int process, long address, byte[] bytes)
    {
        using var memory =
            File.OpenHandle($"/proc/{process}/mem", FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite);
        var before = new byte[bytes.Length];
        RandomAccess.Read(memory, before, address);
        RandomAccess.Write(memory, bytes, address);
        return before;
    }

    /// <summary>Replaces instructions at a moment when no thread runs, or stands between them.</summary>
    private static async Task<byte[]> PatchAsync(SupervisedProcess process, long address, byte[] bytes)
    {
        for (int attempt = 1; attempt <= 50; attempt++)
        {
            process.Pause();
            try
            {
                await Task.Delay(2 * attempt);
                if (Directory.GetDirectories($"/proc/{process.Id}/task").All(thread => IsClear(thread, address)))
                {
                    return Exchange(process.Id, address, bytes);
                }
            }
            finally
            {
                process.Resume();
            }
        }

        throw new IOException($"the clock of {process.Name} cannot be shifted: its threads do not stop");
    }

    /// <summary>The file says "running", or ends with the thread's program counter (proc(5)).</summary>
    private static bool IsClear(string thread, long address) =>
        File.ReadAllText($"{thread}/syscall").Trim().Split(' ') is [_, .., var counter]
        && Convert.ToInt64(counter, 16) - address is <= 0 or >= JumpBytes;
}
