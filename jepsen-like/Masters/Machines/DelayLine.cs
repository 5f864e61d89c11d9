using System.Collections.Concurrent;
using System.Diagnostics;
using System.Runtime.InteropServices;
using System.Text;
using Keelson.Chaos.Servers;

namespace Keelson.Chaos.Masters.Machines;

/// <summary>
/// Delays the packets that take a <see cref="MemberNetwork.Detour"/>, for as long as the <see cref="Sandbox"/> exists.
/// They pass through a TUN device and this process, because not every kernel has netem.
/// </summary>
internal sealed class DelayLine
{
    private const string Device = "delay";
    private const string Table = "100";
    private const int PacketBytesMax = 1500;
    private const int PacketsMax = 10_000;

    // TUNSETIFF, and IFF_TUN | IFF_NO_PI in a struct ifreq (linux/if_tun.h).
    private const uint SetInterface = 0x400454CA;
    private const short BarePackets = 0x1001;
    private const int RequestBytes = 40;
    private const int FlagsOffset = 16;

    /// <summary>For each direction.</summary>
    public TimeSpan Delay { get; set; }

    public static DelayLine Start(MemberNetwork network)
    {
        Base.Invariant.Require(Sandbox.IsInside);
        var device = new FileStream("/dev/net/tun", FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite, 0);
        byte[] request = new byte[RequestBytes];
        Encoding.ASCII.GetBytes(Device, request);
        BitConverter.GetBytes(BarePackets).CopyTo(request, FlagsOffset);
        if (Control((int)device.SafeFileHandle.DangerousGetHandle(), SetInterface, request) != 0)
        {
            throw new InvalidOperationException($"no TUN device: {Marshal.GetLastPInvokeErrorMessage()}");
        }

        File.WriteAllText("/proc/sys/net/ipv4/ip_forward", "1");
        foreach (string link in (string[])["all", Device, network.Bridge])
        {
            File.WriteAllText($"/proc/sys/net/ipv4/conf/{link}/rp_filter", "0");
        }

        Tool.Run("ip", "link", "set", Device, "up");
        Tool.Run("ip", "route", "add", "default", "dev", Device, "table", Table);
        Tool.Run("ip", "rule", "add", "iif", network.Bridge, "table", Table);
        var line = new DelayLine();
        var packets = new BlockingCollection<(long Received, byte[] Bytes)>(PacketsMax);
        new Thread(() => Receive(device, packets)) { IsBackground = true }.Start();
        new Thread(() => line.Send(device, packets)) { IsBackground = true }.Start();
        return line;
    }

    private static void Receive(FileStream device, BlockingCollection<(long Received, byte[] Bytes)> packets)
    {
        byte[] buffer = new byte[PacketBytesMax];
        while (device.Read(buffer) is > 0 and var length)
        {
            packets.Add((Stopwatch.GetTimestamp(), buffer[..length]));
        }
    }

    private void Send(FileStream device, BlockingCollection<(long Received, byte[] Bytes)> packets)
    {
        foreach ((long received, byte[] bytes) in packets.GetConsumingEnumerable())
        {
            if (Delay - Stopwatch.GetElapsedTime(received) is { Ticks: > 0 } rest)
            {
                Thread.Sleep((int)Math.Ceiling(rest.TotalMilliseconds));
            }

            device.Write(bytes);
        }
    }

    [DllImport("libc", EntryPoint = "ioctl", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int Control(int descriptor, nuint request, byte[] argument);
}
