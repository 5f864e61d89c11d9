using Keelson.Client;

namespace Keelson.NodeAgent.Volumes.Drivers;

/// <summary>Repeats a read and write after a conflict, for objects that other components write too.</summary>
internal static class ConflictRetry
{
    private const int TriesMax = 10;

    /// <summary>Retries a read-modify-write after a conflict.</summary>
    public static async Task RepeatAsync(Func<Task> readAndWrite)
    {
        for (int tries = 1; ; tries++)
        {
            try
            {
                await readAndWrite();
                return;
            }
            catch (ApiException exception) when (exception.IsConflict && tries < TriesMax)
            {
                // The next round reads what the other writer has written.
            }
        }
    }
}
