using Keelson.Hosting.Local;
using Keelson.Machines.Membership;
using Keelson.Machines.Status;

namespace Keelson.Tools.Setup;

/// <summary>Tells the operator which machines a restore lets in again, and which it shuts out.</summary>
internal static class RestoredRemovals
{
    /// <param name="names">Null if they are not known.</param>
    public static string DescribeUndone(string[]? names) => names is null
        ? "the certificates of machines that were removed since the backup work again. Once the cluster runs, repeat "
            + "each removal with `keelson leave NAME --now`"
        : $"the certificates of these removed or replaced machines work again: {Join(names)}. Unless you trust them, "
            + "run `keelson leave NAME --now` for each once the cluster runs";

    /// <summary>Compares the records of the restored cluster with those from before.</summary>
    public static async Task ReportAsync(LocalMaster master)
    {
        RemovalFacts facts = await RemovalFacts.ReadAsync(master.Admin, master.Directory, CancellationToken.None);
        if (facts.Refused is [_, ..] refused)
        {
            await Console.Out.WriteLineAsync(
                "\nThese nodes have joined again or renewed their certificates since the backup, and are refused: "
                + $"{Join(refused)}. Their pods keep running. On each, run the line that `keelson token create` "
                + "prints.");
        }

        string[]? undone = HintFile.RevokedBeforeRestore.IsIn(master.Directory) ? facts.Undone : null;
        if (undone is not [])
        {
            await Console.Out.WriteLineAsync($"\nWarning: {DescribeUndone(undone)}.");
        }
    }

    private static string Join(string[] names) => Finding.Printable(string.Join(", ", names));
}
