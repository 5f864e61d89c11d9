using Keelson.Store;
using Keelson.Store.Host.Backups;

namespace Keelson.Tools.Progress;

/// <summary>What commands print of a restoration.</summary>
internal static class RestoreReport
{
    public static async Task WriteAsync(RestoreResult restored, string directory)
    {
        await Console.Out.WriteLineAsync(
            $"restored revision {restored.Revision}: {restored.Versions} versions, {restored.Leases} leases, "
            + $"compact revision {restored.CompactRevision}, into {directory}");
        if (restored.AuthWasEnabled)
        {
            await Console.Error.WriteLineAsync(
                "authentication was enabled in the backup: the server asks for its users and their passwords");
        }
    }

    public static void Write(RestoredMoment moment) => Write(moment, Console.Out);

    public static void Write(RestoredMoment moment, TextWriter output)
    {
        foreach (string fault in moment.Faults)
        {
            Console.Error.WriteLine($"{fault}; other files took its place");
        }

        output.WriteLine($"read revision {moment.Revision} of {moment.Time:u} from {moment.Timeline}");
    }
}
