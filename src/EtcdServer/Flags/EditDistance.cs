namespace Keelson.EtcdServer.Flags;

/// <summary>Finds the flag that a misspelt one was meant to be.</summary>
public static class EditDistance
{
    /// <summary>Levenshtein's distance, with one row of its table at a time.</summary>
    public static int Between(string left, string right)
    {
        int[] row = [.. Enumerable.Range(0, right.Length + 1)];
        for (int i = 0; i < left.Length; i++)
        {
            int diagonal = row[0]++;
            for (int j = 0; j < right.Length; j++)
            {
                int changed = left[i] == right[j] ? diagonal : diagonal + 1;
                diagonal = row[j + 1];
                row[j + 1] = Math.Min(changed, Math.Min(diagonal, row[j]) + 1);
            }
        }

        return row[^1];
    }
}
