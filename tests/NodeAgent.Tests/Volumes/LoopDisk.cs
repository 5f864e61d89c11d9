using Keelson.NodeAgent.Files;

namespace Keelson.NodeAgent.Tests.Volumes;

/// <summary>A block device over a new file.</summary>
internal sealed class LoopDisk(string device) : IAsyncDisposable
{
    private static readonly Tool Setup = new("losetup", TimeProvider.System);

    public string Device => device;

    /// <summary>Skips the test on a machine that has none.</summary>
    public static async Task<LoopDisk> MakeAsync(string file)
    {
        if (!File.Exists("/dev/loop-control") || Setup.Find() is null)
        {
            Assert.Ignore("this machine has no loop devices");
        }

        await File.WriteAllBytesAsync(file, new byte[4 << 20]);
        return new LoopDisk((await Setup.RunAsync(["--find", "--show", file], default)).Trim());
    }

    public async ValueTask DisposeAsync() => await Setup.RunAsync(["--detach", device], default);
}
