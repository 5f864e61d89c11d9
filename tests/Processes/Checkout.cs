namespace Keelson.Processes;

/// <summary>The Git repository in which this process runs.</summary>
public static class Checkout
{
    /// <summary>The checked-out commit, with "+" when there are changes; "unknown" outside a repository.</summary>
    public static string Commit()
    {
        string commit = Git("rev-parse", "--short=12", "HEAD");
        // The results that earlier runs appended do not change what is measured.
        bool changed = Git("status", "--porcelain", "-uno", "--", ":/", ":/!bench/results").Length > 0;
        return commit.Length == 0 ? "unknown" : changed ? commit + "+" : commit;
    }

    private static string Git(params string[] arguments) =>
        Subprocess.Run("git", arguments) is { Succeeded: true } git ? git.Output.Trim() : "";
}
