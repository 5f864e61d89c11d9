using System.Diagnostics;
using System.Globalization;

namespace Keelson.Bench.Embedded.Cases;

/// <summary>A folder's disk usage, counted in blocks, since files may be sparse or preallocated.</summary>
internal static class DiskUse
{
    private const double Megabyte = 1e6;

    public static double Megabytes(string folder)
    {
        using Process du = Process.Start(new ProcessStartInfo("du", ["--summarize", "--block-size=1", folder])
        {
            RedirectStandardOutput = true,
        })!;
        string bytes = du.StandardOutput.ReadToEnd().Split('\t')[0];
        du.WaitForExit();
        return long.Parse(bytes, CultureInfo.InvariantCulture) / Megabyte;
    }
}
