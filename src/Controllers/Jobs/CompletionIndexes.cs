using System.Text;
using Keelson.Objects.CoreV1;

namespace Keelson.Controllers.Jobs;

/// <summary>
/// Which parts of an indexed job are done, as text: <c>0,3-5</c> (kubernetes, pkg/controller/job/indexed_job_utils.go).
/// </summary>
internal static class CompletionIndexes
{
    public const string Annotation = "batch.kubernetes.io/job-completion-index";

    /// <summary>-1 if the pod has none.</summary>
    public static int Of(Pod pod) => int.TryParse(
        pod.Metadata.Annotations?.GetValueOrDefault(Annotation), NumberStyles.None, CultureInfo.InvariantCulture,
        out int index) ? index : -1;

    /// <param name="text">Written by <see cref="Write"/>.</param>
    /// <param name="count">Indexes from here on do not exist any more.</param>
    public static SortedSet<int> Read(string text, int count)
    {
        SortedSet<int> indexes = [];
        foreach (string part in text.Split(',', StringSplitOptions.RemoveEmptyEntries))
        {
            int dash = part.IndexOf('-', StringComparison.Ordinal);
            int first = int.Parse(dash < 0 ? part : part[..dash], CultureInfo.InvariantCulture);
            int last = dash < 0 ? first : int.Parse(part[(dash + 1)..], CultureInfo.InvariantCulture);
            for (int index = first; index <= Math.Min(last, count - 1); index++)
            {
                indexes.Add(index);
            }
        }

        return indexes;
    }

    public static string Write(SortedSet<int> indexes)
    {
        var text = new StringBuilder();
        int[] all = [.. indexes];
        for (int start = 0; start < all.Length;)
        {
            int end = start;
            while (end + 1 < all.Length && all[end + 1] == all[end] + 1)
            {
                end++;
            }

            text.Append(text.Length == 0 ? "" : ",").Append(CultureInfo.InvariantCulture, $"{all[start]}");
            if (end > start)
            {
                // Two consecutive indexes are written as a list, not as a range.
                text.Append(end == start + 1 ? ',' : '-').Append(CultureInfo.InvariantCulture, $"{all[end]}");
            }

            start = end + 1;
        }

        return text.ToString();
    }
}
