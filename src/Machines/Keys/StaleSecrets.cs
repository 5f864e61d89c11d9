using System.Globalization;
using Keelson.Base;
using Keelson.Base.Identity;
using Keelson.Hosting.Local;
using Keelson.StoreServer;

namespace Keelson.Machines.Keys;

/// <summary>
/// Makes a member give up the versions of Secrets from before they were last encrypted. A quiet store would otherwise
/// keep the file that has them for months.
/// </summary>
internal sealed class StaleSecrets(string directory, StoreNode member, TimeProvider time)
{
    /// <summary>
    /// The first pass only closes the newest file of the history. A later one can copy it, once a compaction has
    /// passed its end, which may lie just after the revision that was noted.
    /// </summary>
    private const int Passes = 3;

    /// <param name="revision">By this revision all Secrets have been written again.</param>
    public static void Note(string directory, Revision revision) => Write(directory, revision, Passes);

    public async Task RunAsync(CancellationToken stop)
    {
        while (true)
        {
            await Task.Delay(RetryDelays.WithoutEvent, time, stop);
            try
            {
                Step();
            }
            catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
            {
                // A disk that fails is reported elsewhere, and the pass is repeated.
            }
        }
    }

    private static void Write(string directory, Revision revision, int passes) =>
        HintFile.StaleSecrets.Write(directory, [$"{revision.Value}", $"{passes}"]);

    private void Step()
    {
        if (HintFile.StaleSecrets.Read(directory) is not [var first, var second]
            || !long.TryParse(first, CultureInfo.InvariantCulture, out long noted)
            || !int.TryParse(second, CultureInfo.InvariantCulture, out int left)
            || member.ReclaimIfCompacted(new Revision(noted)) is not { } present)
        {
            return;
        }

        if (left > 1)
        {
            Write(directory, present, left - 1);
        }
        else
        {
            File.Delete(HintFile.StaleSecrets.PathIn(directory));
        }
    }
}
