namespace Keelson.Validation.Batch;

/// <summary>
/// Lists of pod indexes: <c>1,3-5,7</c> (kubernetes, pkg/apis/batch/validation: validateIndexesFormat).
/// </summary>
internal static class IndexRules
{
    /// <param name="text">May be empty.</param>
    /// <param name="completions">The number of indexes that the job has.</param>
    /// <param name="count">The number of listed indexes; 0 if the text is invalid.</param>
    public static string? Validate(string text, int completions, out int count)
    {
        count = 0;
        int total = 0;
        int last = -1;
        foreach (string interval in text.Length == 0 ? [] : text.Split(','))
        {
            if (ValidateInterval(interval, completions, out int first, out int end) is { } error)
            {
                return error;
            }

            if (last >= first)
            {
                return $"non-increasing order, previous: {last}, current: {first}";
            }

            total += end - first + 1;
            last = end;
        }

        count = total;
        return null;
    }

    /// <summary>The first index in both lists; null if there is none. Invalid texts are reported elsewhere.</summary>
    public static int? FirstCommon(string text, string other, int completions)
    {
        List<(int First, int Last)> intervals = Read(text, completions);
        List<(int First, int Last)> others = Read(other, completions);
        int index = 0;
        int otherIndex = 0;
        while (index < intervals.Count && otherIndex < others.Count)
        {
            (int first, int last) = intervals[index];
            (int otherFirst, int otherLast) = others[otherIndex];
            if (first <= otherLast && otherFirst <= last)
            {
                return Math.Max(first, otherFirst);
            }

            if (first <= otherFirst)
            {
                index++;
            }
            else
            {
                otherIndex++;
            }
        }

        return null;
    }

    private static List<(int First, int Last)> Read(string text, int completions)
    {
        List<(int First, int Last)> intervals = [];
        foreach (string interval in text.Split(','))
        {
            if (ValidateInterval(interval, completions, out int first, out int last) is null)
            {
                intervals.Add((first, last));
            }
        }

        return intervals;
    }

    private static string? ValidateInterval(string interval, int completions, out int first, out int last)
    {
        first = 0;
        last = 0;
        string[] ends = interval.Split('-');
        if (ends.Length > 2)
        {
            return $"the fragment {GoStrings.Quote(interval)} violates the requirement that an index interval can have "
                + "at most two parts separated by '-'";
        }

        if ((ValidateIndex(ends[0], completions, out first) ?? ValidateIndex(
            ends[^1], completions, out last)) is { } error)
        {
            return error;
        }

        return ends.Length == 2 && first >= last ? $"non-increasing order, previous: {first}, current: {last}" : null;
    }

    private static string? ValidateIndex(string text, int completions, out int index)
    {
        bool isNumber = long.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out long read);
        index = int.CreateSaturating(read);
        return !isNumber ? $"cannot convert string to integer for index: {GoStrings.Quote(text)}"
            : index >= completions ? $"too large index: {GoStrings.Quote(text)}"
            : null;
    }
}
