using System.Globalization;
using Keelson.Processes;

namespace Keelson.Bench.Embedded.Cases;

/// <summary>A folder's disk usage, counted in blocks, since files may be sparse or preallocated.</summary>
internal static class DiskUse
{
    private const double Megabyte = 1e6;

    public static double Megabytes(string folder)
    {
        string bytes = Subprocess.Run("du", "--summarize", "--block-size=1", folder).Output.Split('\t')[0];
        return long.Parse(bytes, CultureInfo.InvariantCulture) / Megabyte;
    }
}
