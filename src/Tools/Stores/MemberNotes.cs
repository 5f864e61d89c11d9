using Keelson.Base.Seams;
using Keelson.StoreServer.Repairs;
using Keelson.Tools.Processes;

namespace Keelson.Tools.Stores;

/// <summary>Leaves a person's decisions in a member's directory.</summary>
internal static class MemberNotes
{
    /// <param name="directory">That of a member or of a machine; or one folder, to leave the others alone.</param>
    public static async Task<int> AcknowledgeLossAsync(string directory)
    {
        string store = Locate(directory);
        IReadOnlyList<WriteLoss> losses = IsKeptFolder(store)
            ? [.. LostWrites.ListUnacknowledged(Path.GetDirectoryName(store)!).Where(loss => loss.Folder == store)]
            : LostWrites.ListUnacknowledged(store);
        if (losses.Count == 0)
        {
            StoppedStore.RequireStore(store);
            await Console.Out.WriteLineAsync($"there is no loss to acknowledge in {store}");
        }

        foreach (WriteLoss loss in losses)
        {
            LostWrites.Acknowledge(loss);
            await Console.Out.WriteLineAsync($"acknowledged; {loss.Folder} stays until you delete it");
        }

        return ExitCode.Success;
    }

    public static async Task<int> RejoinAsync(string directory, string? peerUrl)
    {
        string store = Locate(directory);
        if (IsKeptFolder(store))
        {
            throw new IOException($"{store} has lost writes: expected a member's directory, such as the one above");
        }

        try
        {
            RejoinRequest.Write(store, peerUrl);
        }
        catch (DiskException exception) when (exception.Error == DiskError.InUse)
        {
            throw new IOException($"{exception.Message}: stop the member first", exception);
        }

        await Console.Out.WriteLineAsync(
            "At its next start, the member sets its data aside and joins "
            + (peerUrl is null ? "its cluster anew" : $"the cluster at {peerUrl}")
            + $". Writes that the cluster may lack are kept in {Path.Combine(store, LostWrites.NoteName)}-*.\n"
            + $"To cancel the rejoin before that start, delete {Path.Combine(store, RejoinRequest.FileName)}");
        return ExitCode.Success;
    }

    private static bool IsKeptFolder(string directory) => File.Exists(Path.Combine(directory, LostWrites.NoteName));

    private static string Locate(string directory) => Directory.Exists(directory)
        ? StoppedStore.Locate(directory)
        : throw new IOException(
            $"expected a member's data directory at {directory}, found {(File.Exists(directory) ? "a file" : "none")}");
}
